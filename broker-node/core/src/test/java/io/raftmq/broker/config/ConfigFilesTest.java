package io.raftmq.broker.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Configuration files as people write and save them. */
class ConfigFilesTest {
    private static final String MINIMAL = "node.id=1\ndata.dir=data\n";
    private static final Path FILE = Path.of("node.properties");
    private static final Map<String, String> ENVIRONMENT = Map.of("HOME", "/home/mq");

    @TempDir
    Path dir;

    @Test
    void encodingsAndLineEndsDoNotMatter() throws Exception {
        Charset gbk = Charset.forName("GBK");
        for (byte[] content : List.of(
                ("\uFEFF" + MINIMAL).getBytes(UTF_8),
                ("\uFEFF# node 1\n" + MINIMAL).getBytes(UTF_8),
                ("\uFEFF" + MINIMAL.replace("\n", "\r\n")).getBytes(UTF_16LE),
                ("\uFEFF" + MINIMAL).getBytes(UTF_16BE),
                MINIMAL.getBytes(UTF_16LE),
                MINIMAL.replace('\n', '\r').strip().getBytes(UTF_8),
                ("# Knoten für Aufträge\n" + MINIMAL).getBytes(ISO_8859_1),
                ("# 节点配置\n" + MINIMAL).getBytes(gbk),
                "node.id=1 # 乗\ndata.dir=data".getBytes(gbk),
                "! old style\n  node.id : 1\ndata.dir   da\\\n    ta\n".getBytes(UTF_8))) {
            assertThat(LoadedConfig.parse(FILE, content, Map.of()).config())
                    .isEqualTo(parse(MINIMAL).config());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            data.dir="/var/lib/raftmq"               | /var/lib/raftmq
            data.dir=/var/lib/raftmq # the fast disk | /var/lib/raftmq
            data.dir='/mnt/disk #1/$x' # quoted      | /mnt/disk #1/$x
            data.dir=/mnt/a#b\\ \\#c                 | /mnt/a#b #c
            data.dir=~/raftmq                        | /home/mq/raftmq
            data.dir=${HOME}/raftmq                  | /home/mq/raftmq
            data.dir=$HOME/raftmq                    | /home/mq/raftmq
            rack=zone-a # second floor               | zone-a
            rack=数据/größe                          | 数据/größe
            rack=rack #1                             | rack #1
            rack= # none                             | ``
            listen.host="127.0.0.2"                  | 127.0.0.2
            listen.host=“127.0.0.2”                  | 127.0.0.2
            cluster.join-from=127.0.0.2 # node 4     | 127.0.0.2
            topic.retention.time=1w                  | 7d
            topic.retention.time=none                | none
            topic.retention.time=-1ms                | none
            topic.retention.bytes=none               | none
            net.idle-close=1h30m                     | 90m
            retention.check=PT30S                    | 30s
            shutdown.transfer=5 sec                  | 5s
            log.segment.bytes=1G                     | 1GiB
            log.spare.bytes=4GB                      | 4GiB
            net.max-frame=10 MB                      | 10MiB
            log.max.bytes=1.5TiB                     | 1.5TiB
            partition.backlog.bytes=32Mi             | 32MiB
            disk.trim.percent=85%                    | 85
            log.direct=TRUE                          | true
            topic.auto-create=False                  | false
            topic.auto-create=yes                    | true
            access=OFF                               | off
            client.tls=false                         | off
            """)
    void aValueIsReadAsMeantAndWrittenSoThatItReadsBack(String line, String expected) throws Exception {
        Setting setting = Setting.of(line.substring(0, line.indexOf('='))).orElseThrow();
        LoadedConfig loaded = parse(MINIMAL + line);
        assertThat(loaded.values().get(setting.ordinal()).text()).isEqualTo(expected);
        assertThat(loaded.values().get(setting.ordinal()).source()).isEqualTo("node.properties, line 3");
        String written = loaded.values().stream()
                .map(value -> value.assignment() + "  # comment")
                .collect(Collectors.joining("\n"));
        assertThat(parse(written).values())
                .map(LoadedConfig.Value::text)
                .isEqualTo(
                        loaded.values().stream().map(LoadedConfig.Value::text).toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            data.dir=D:\\raftmq\\data      | has a backslash
            data.dir=D:/raftmq             | is a Windows path
            data.dir=${DISK}/raftmq        | variable DISK, which is not set
            data.dir=~mq/data              | another user's home
            data.dir="/var/lib             | has no closing quote
            data.dir="/var"/lib            | continues after its closing quote
            request.timeout=30000          | it has no unit; write 30000s or 30000ms
            advertised.host=127.0.0.1:9711 | must be a host without a port
            client.tls=true                | is not one of off, accept, prefer, require
            log.file.max-size=100          | must be at least 1KiB
            NODE.ID=1                      | did you mean node.id?
            RAFTMQ_DATA_DIR=x              | did you mean data.dir?
            log.dirs=/data                 | it is Kafka's, and RaftMQ uses data.dir
            log.retention.hours=168        | RaftMQ uses topic.retention.time
            brokerIP1=10.0.0.1             | it is RocketMQ's, and RaftMQ uses advertised.host
            brokerRole=SYNC_MASTER         | RaftMQ needs no setting
            """)
    void aProblemNamesFileLineAndCause(String line, String cause) {
        assertThatThrownBy(() -> parse(MINIMAL + line))
                .hasMessageStartingWith(line.substring(0, line.indexOf('=')) + ": ")
                .hasMessageContaining(cause)
                .hasMessageEndingWith("(node.properties, line 3)");
    }

    @Test
    void aPathMayHaveAnyScript() throws Exception {
        assumeTrue("UTF-8".equals(System.getProperty("sun.jnu.encoding")), "needs a UTF-8 locale, as the scripts set");
        assertThat(parse("node.id=1\ndata.dir=数据/größe").config().dataDir()).endsWithRaw(Path.of("数据", "größe"));
    }

    @Test
    void aValueInAnotherEncodingIsRefused() {
        assertThatThrownBy(() -> LoadedConfig.parse(FILE, (MINIMAL + "rack=größe").getBytes(ISO_8859_1), Map.of()))
                .hasMessageEndingWith("is not UTF-8; save the file as UTF-8 (node.properties, line 3)");
    }

    @Test
    void aCommentDoesNotHideAWildcardAddress() {
        assertThatThrownBy(() -> parse(MINIMAL + "listen.host=0.0.0.0 # all"))
                .hasMessageContaining("advertised.host: is required");
    }

    @Test
    void whatPropertiesWritesIsReadBack() throws Exception {
        Properties properties = new Properties();
        properties.putAll(Map.of("node.id", "1", "data.dir", "/a b/c:d=e #f!\\g"));
        StringWriter text = new StringWriter();
        properties.store(text, "comment");
        assertThat(parse(text.toString()).config().dataDir()).hasToString("/a b/c:d=e #f!\\g");
    }

    @Test
    void aKeyGivenTwiceAndARenamedRackAreWarnedOf() throws Exception {
        LoadedConfig loaded = parse(MINIMAL + "topic.retention.time=30d\n#\ntopic.retention.time=1h\nrack=\"a\"");
        assertThat(loaded.config().topicDefaults().retentionMs()).isEqualTo(3_600_000);
        assertThat(loaded.warnings())
                .containsExactly(
                        "topic.retention.time: is also set on line 3; the last value is used (node.properties, line 5)",
                        "rack: the rack is 'a'; earlier releases read this line as '\"a\"' (node.properties, line 6)");
    }

    @Test
    void dataUnderALiteralPathStaysInUse() throws Exception {
        Map<String, String> literals =
                Map.of("a # fast disk", "a # fast disk", "${UNSET}", "${UNSET}", "b\\data", "bdata");
        for (Map.Entry<String, String> literal : literals.entrySet()) {
            Path old = holdData(literal.getValue());
            LoadedConfig loaded = parse("node.id=1\ndata.dir=" + dir + "/" + literal.getKey());
            assertThat(loaded.config().dataDir()).isEqualTo(old);
            assertThat(loaded.warnings()).singleElement().asString().contains(old + "' stays in use");
        }
        holdData("a");
        assertThatThrownBy(() -> parse("node.id=1\ndata.dir=" + dir + "/a # fast disk"))
                .hasMessageContaining("hold a node's data");
    }

    @Test
    void aDurationThatLooksLikeMonthsCausesAWarning() throws Exception {
        assertThat(parse(MINIMAL + "topic.retention.time=6M").warnings())
                .singleElement()
                .asString()
                .contains("topic.retention.time", "minutes");
        assertThat(parse(MINIMAL + "topic.retention.time=6m").warnings()).isEmpty();
    }

    private Path holdData(String name) throws Exception {
        return Files.createFile(Files.createDirectory(dir.resolve(name)).resolve("identity"))
                .getParent();
    }

    private static LoadedConfig parse(String text) throws ConfigException {
        return LoadedConfig.parse(FILE, text.getBytes(UTF_8), ENVIRONMENT);
    }
}
