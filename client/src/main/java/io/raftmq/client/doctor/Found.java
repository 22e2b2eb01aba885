package io.raftmq.client.doctor;

import io.raftmq.client.Diagnosis.Finding;

/** A problem that a check found, and its wording in English. */
public record Found(Problem.Case what, Finding finding) {}
