<?xml version="1.0" encoding="UTF-8"?>
<!-- Resolves RocketMQ's gRPC client. Its jar includes its dependencies. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>peers</groupId>
  <artifactId>peers-grpc</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client-java</artifactId><version>5.2.0</version></dependency>
  </dependencies>
</project>
