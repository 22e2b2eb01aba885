package io.raftmq.example.shop.model;

/** The time to pay is over. */
public record Deadline(String order) {}
