package io.raftmq.example.shop.model;

/** An amount was collected. */
public record Payment(String order, long cents) {}
