<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftmq</groupId>
    <artifactId>raftmq</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>rocketmq-tests</artifactId>
  <packaging>pom</packaging>
  <name>RaftMQ RocketMQ tests</name>
  <description>RocketMQ's own clients against a cluster of the shipped jars. Each module has its client's own class path.</description>

  <modules>
    <module>client-5</module>
    <module>client-4</module>
    <module>grpc</module>
    <module>spring-parent</module>
    <module>spring</module>
    <module>spring-stream</module>
  </modules>

  <properties>
    <!-- RocketMQ's dependencies do not meet the broker's rules. -->
    <enforcer.skip>true</enforcer.skip>
    <!-- These modules are not part of the first tier, so the profile "prebuilt" does not apply to them. -->
    <spotless.check.skip>false</spotless.check.skip>
    <test.surefire.skip>${skipTests}</test.surefire.skip>
    <test.tags>!faults</test.tags>
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencies>
    <!-- Built first: its jars run the cluster. -->
    <dependency>
      <groupId>io.raftmq</groupId>
      <artifactId>deploy</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <type>pom</type>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- To compile against. It runs in a class loader of its own, with its own Netty and Protobuf. -->
    <dependency>
      <groupId>io.raftmq</groupId>
      <artifactId>client</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.raftmq</groupId>
      <artifactId>simulation</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <configuration>
            <skip>false</skip>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <configuration>
            <systemPropertyVariables>
              <raftmq.deploy>${project.basedir}/../../../deploy</raftmq.deploy>
            </systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- The Spring modules have Spring Boot's parent, so their formatting is checked from here. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless.version}</version>
        <configuration>
          <java>
            <includes combine.children="append">
              <include>spring*/src/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <!-- The tests tagged "faults" belong to the third tier. -->
  <profiles>
    <profile>
      <id>virtual</id>
      <properties>
        <test.tags>!faults &amp; !realtime</test.tags>
      </properties>
    </profile>
    <profile>
      <id>cluster</id>
      <properties>
        <test.tags>!faults &amp; realtime</test.tags>
      </properties>
    </profile>
    <profile>
      <id>chaos</id>
      <properties>
        <test.tags>faults</test.tags>
      </properties>
    </profile>
    <profile>
      <id>soak</id>
      <properties>
        <test.tags />
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <chaos.rocketmq.faults>200</chaos.rocketmq.faults>
                  <chaos.rocketmq.minutes>120</chaos.rocketmq.minutes>
                  <tier.history>10</tier.history>
                  <chaos.grpc.faults>100</chaos.grpc.faults>
                  <chaos.grpc.minutes>60</chaos.grpc.minutes>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
