package io.raftmq.broker.web.http;

/**
 * One method and path that the server answers.
 *
 * @param pattern such as {@code /api/v1/topics/{topic}}; a parameter matches one path segment
 */
public record Route(String method, String pattern, Need need) {}
