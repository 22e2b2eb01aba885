package io.raftmq.example.spring;

/** Sent as JSON. */
public record Order(String id, int books, int totalCents) {}
