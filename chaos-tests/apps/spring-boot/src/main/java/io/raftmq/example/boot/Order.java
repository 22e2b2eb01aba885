package io.raftmq.example.boot;

import java.time.LocalDate;

public record Order(String id, int cents, LocalDate due) {}
