<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftmq</groupId>
    <artifactId>raftmq</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftmq-embedded</artifactId>
  <name>RaftMQ embedded</name>
  <description>A RaftMQ cluster inside the JVM of a test, with a JUnit 5 extension and an annotation for Spring tests.</description>

  <properties>
    <staging>${project.build.directory}/broker</staging>
  </properties>

  <dependencies>
    <dependency>
      <!-- Packed inside the jar with all its dependencies. Optional, so that none of them reaches the application. -->
      <groupId>io.raftmq</groupId>
      <artifactId>broker-node</artifactId>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>ch.qos.logback</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.yaml</groupId>
          <artifactId>snakeyaml</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Shared with the application; see BrokerClassLoader. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
    </dependency>
    <dependency>
      <groupId>net.java.dev.jna</groupId>
      <artifactId>jna</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- For WithEmbeddedRaftMq. Provided, so that they are not packed with the broker. -->
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-test</artifactId>
      <version>${spring.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-context</artifactId>
      <version>${spring.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>io.micrometer</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>pack-broker</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${prebuilt}</skip>
              <target>
                <delete dir="${staging}" />
                <copy todir="${staging}" flatten="true" preservelastmodified="true">
                  <restrict>
                    <path refid="maven.runtime.classpath" />
                    <name name="*.jar" />
                  </restrict>
                </copy>
                <zip destfile="${staging}/bridge.jar" basedir="${project.build.outputDirectory}" includes="com/**,**/bridge/**" modificationtime="2026-01-01T00:00:00" />
                <delete file="${project.build.outputDirectory}/io/raftmq/embedded/broker.zip" />
                <zip destfile="${project.build.outputDirectory}/io/raftmq/embedded/broker.zip" compress="false" modificationtime="2026-01-01T00:00:00">
                  <!-- Without the shared libraries, JUnit, and QUIC's large native libraries, which the broker never loads. -->
                  <fileset dir="${staging}" excludes="slf4j-api-*,rocksdbjni-*,jna-*,junit-*,opentest4j-*,apiguardian-*,netty-codec-native-quic-*" />
                </zip>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <excludes>
            <!-- They are in broker.zip. -->
            <exclude>com/**</exclude>
            <exclude>**/bridge/**</exclude>
          </excludes>
          <archive>
            <manifest>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
            <manifestEntries>
              <Automatic-Module-Name>io.raftmq.embedded</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The tests need the built jar. -->
      <id>cluster</id>
      <properties>
        <host.libraries>${project.build.directory}/host-libraries</host.libraries>
        <host.netty.version>4.1.130.Final</host.netty.version>
        <host.log4j.version>2.25.4</host.log4j.version>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <!-- An application's libraries that conflict with the broker's, for HostApplicationIT. -->
                <id>host-libraries</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <skip>${skipITs}</skip>
                  <outputDirectory>${host.libraries}</outputDirectory>
                  <stripVersion>true</stripVersion>
                  <artifactItems>
                    <artifactItem>
                      <groupId>io.netty</groupId>
                      <artifactId>netty-common</artifactId>
                      <version>${host.netty.version}</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.netty</groupId>
                      <artifactId>netty-buffer</artifactId>
                      <version>${host.netty.version}</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>io.netty</groupId>
                      <artifactId>netty-transport</artifactId>
                      <version>${host.netty.version}</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>com.google.protobuf</groupId>
                      <artifactId>protobuf-java</artifactId>
                      <version>3.25.5</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>com.lmax</groupId>
                      <artifactId>disruptor</artifactId>
                      <version>3.4.4</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>org.apache.logging.log4j</groupId>
                      <artifactId>log4j-api</artifactId>
                      <version>${host.log4j.version}</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>org.apache.logging.log4j</groupId>
                      <artifactId>log4j-core</artifactId>
                      <version>${host.log4j.version}</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>org.apache.logging.log4j</groupId>
                      <artifactId>log4j-slf4j2-impl</artifactId>
                      <version>${host.log4j.version}</version>
                    </artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
              <classpathDependencyExcludes>
                <exclude>io.raftmq:broker-node</exclude>
                <exclude>io.raftmq:meta</exclude>
                <exclude>io.raftmq:raft-store</exclude>
              </classpathDependencyExcludes>
              <systemPropertyVariables>
                <host.libraries>${host.libraries}</host.libraries>
              </systemPropertyVariables>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
