package io.raftmq.example.spring;

/** Something that happened to an order. Sent as JSON. */
public record OrderEvent(String orderId, String text) {}
