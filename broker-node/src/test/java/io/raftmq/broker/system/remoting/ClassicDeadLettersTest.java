package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.ClassicMember;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.RestClient;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.Admin;
import io.raftmq.client.DeadLetter;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.GroupTrace;
import io.raftmq.client.GroupTrace.Kind;
import io.raftmq.client.GroupTrace.Place;
import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.ids.MessageIds;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.proto.TakeDeadLettersRequest;
import io.raftmq.meta.record.FeatureLevel;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator's view of classic groups' failed messages, on one node. Each test has a topic and a group of one name. */
@Tag("cluster")
class ClassicDeadLettersTest {
    private static final int NO_RETRY = -1;
    private static final int AN_HOUR = 17;
    private static final DeadLetterFilter ALL = DeadLetterFilter.all();

    private static SingleNode single;
    private static Orders orders;
    private static Admin admin;

    private String name;
    private String retries;
    private ClassicMember member;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        single = SingleNode.start(Nodes.config(
                1,
                dir,
                Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0", "rocketmq.drain-time", "0s")));
        Nodes.await("the feature level", () -> apiOf(single.node).image().featureLevel() == FeatureLevel.SUPPORTED);
        orders = Orders.at(single.node);
        admin = orders.client().admin();
    }

    @AfterEach
    void leave() throws Exception {
        member.close();
    }

    @AfterAll
    static void stop() throws Exception {
        orders.close();
        single.close();
    }

    @Test
    void deadLettersAreListedCountedResentAndDeleted() throws Exception {
        join("shipping", 3, true);
        pull(name);
        for (int offset = 0; offset < 3; offset++) {
            sendBack(name, offset, NO_RETRY);
        }
        commit(name, 3);
        assertThat(place(0)).isEqualTo(Place.DEAD);
        assertThat(letters()).extracting(DeadLetter::messageId).containsExactly(id(0), id(1), id(2));
        assertThat(Orders.command(single.node, 0, "dlq export shipping"))
                .hasLineCount(3)
                .contains(id(2).toString());
        Nodes.await(
                "the metrics",
                () -> Stream.of("dead_letters", "dead_lettered_total")
                        .map(metric -> "raftmq_consumer_" + metric + "\\{[^}]*group=\"shipping\"[^}]*} 3")
                        .map(Pattern::compile)
                        .allMatch(metricsMatch()));
        assertThat(single.node.view().counters().retries().buried()).isGreaterThanOrEqualTo(3);

        assertThat(admin.deleteDeadLetters(name, ALL.withMessageId(id(0)))).isOne();
        assertThat(admin.resendDeadLetters(name, ALL.withMessageId(id(1)))).isOne();
        assertThat(List.of(place(0), place(1), place(2))).containsExactly(Place.BURIED, Place.WAITING, Place.DEAD);
        assertThat(stored(retries)).containsExactly(1);
        assertThat(List.of(stored(name), stored("%DEAD%shipping"))).containsOnly(List.of(0, 1, 2));

        commit(retries, 0);
        pull(retries);
        commit(retries, 1);
        assertThat(place(1)).isEqualTo(Place.COMMITTED);
        assertThat(trace(1).events())
                .extracting(GroupTrace.Event::kind)
                .containsExactlyInAnyOrder(Kind.DEAD, Kind.OFFERED_AGAIN);
        GroupLedger ledger = admin.groupLedger(name, List.of(), Duration.ofMinutes(1));
        assertThat(ledger.isBalanced()).isTrue();
        assertThat(ledger.counts().of(GroupLedger.Part.DEAD_LETTERED)).isEqualTo(2);

        admin.alterGroup(name, GroupSettings.unchanged().withDeadLetterRetention(Duration.ofDays(9)));
        assertThat(admin.describeTopic("%DEAD%shipping")
                        .orElseThrow()
                        .settings()
                        .retention())
                .isEqualTo(Duration.ofDays(9));
    }

    @Test
    void concurrentResendsStoreOneCopyOfEachLetter() throws Exception {
        join("raced", 20, true);
        for (int offset = 0; offset < 20; offset++) {
            sendBack(name, offset, NO_RETRY);
        }
        CompletableFuture<Long> other = CompletableFuture.supplyAsync(() -> admin.resendDeadLetters(name, ALL));

        assertThat(admin.resendDeadLetters(name, ALL) + other.join()).isEqualTo(20);
        assertThat(stored(retries)).hasSize(20).doesNotHaveDuplicates();
        assertThat(letters()).isEmpty();
    }

    /** The state after a crash between the two steps of a resend: the copy is stored, and the letter is still there. */
    @Test
    void aMessageThatFailsAgainBeforeItsOldLetterIsRemovedGetsANewOne() throws Exception {
        join("crashed", 1, true);
        commit(name, 1);
        admin.redeliver(name, id(0));
        sendBack(name, 0, NO_RETRY);
        sendBack(retries, 0, NO_RETRY);

        assertThat(letters()).extracting(DeadLetter::messageId).containsExactly(id(0), id(0));
    }

    @Test
    void aLetterStaysIfItsCopyCannotBeStored() throws Exception {
        join("cramped", 0, true);
        send(Message.builder(name).body(new byte[100_000]));
        sendBack(name, 0, NO_RETRY);
        admin.createTopic(retries, 1, TopicSettings.defaults().withMaxMessageBytes(4_096));

        assertThatThrownBy(() -> admin.resendDeadLetters(name, ALL)).hasMessageContaining("MESSAGE_TOO_LARGE");
        assertThat(letters()).hasSize(1);
    }

    @Test
    void aGroupThatDoesNotReadItsRetryTopicKeepsItsLetters() throws Exception {
        join("lite", 1, false);
        sendBack(name, 0, NO_RETRY);

        assertThatThrownBy(() -> admin.resendDeadLetters(name, ALL))
                .hasMessageContainingAll("WRONG_GROUP_MODE", retries);
        assertThat(letters()).hasSize(1);
    }

    @Test
    void aCopyWithoutAnOriginalIsALetterOfItsOwn() throws Exception {
        join("orphaned", 0, true);
        send(Message.builder("%DEAD%orphaned").property("RETRY_TOPIC", "gone").body(Orders.body("gone", 7)));

        assertThat(letters()).extracting(DeadLetter::topic).containsExactly("%DEAD%orphaned");
        assertThat(admin.resendDeadLetters(name, ALL)).isOne();
        assertThat(admin.message(new TopicPartition(retries, 0), 0)
                        .orElseThrow()
                        .properties())
                .containsEntry("RETRY_TOPIC", "gone");
    }

    @Test
    void aResendWaitsForANativeReaderOfTheDeadLetters() throws Exception {
        join("audited", 1, true);
        sendBack(name, 0, NO_RETRY);
        try (SimpleConsumer reader = orders.consumer("auditor", "%DLQ%audited")) {
            List<MessageView> leased = Orders.lease(reader, 1);
            TakeDeadLettersRequest resend = TakeDeadLettersRequest.newBuilder()
                    .setGroup(name)
                    .setTopicUid(uid(name))
                    .addNumbers(0)
                    .build();
            try (WireProbe probe = new WireProbe(single.node.clientPort())) {
                assertThat(probe.ask(ApiKey.RESEND_DEAD_LETTERS, resend).code()).isEqualTo(ErrorCode.BUSY);
            }
            reader.ack(leased);
        }
        assertThat(admin.resendDeadLetters(name, ALL)).isOne();
    }

    @Test
    void aRedeliveryReplacesAWaitingRetry() throws Exception {
        join("retried", 3, true);
        pull(name);
        orders.create(retries, 0);
        stored(retries);
        sendBack(name, 0, AN_HOUR);
        commit(name, 2);
        GroupTrace waiting = trace(0);
        assertThat(waiting.place()).isEqualTo(Place.WAITING);
        assertThat(waiting.attempt()).isOne();
        assertThat(waiting.until()).isEqualTo(waiting.failure().time().plus(Duration.ofHours(1)));
        assertThat(place(1)).isEqualTo(Place.COMMITTED);

        assertThat(Stream.of(0, 1, 2).map(offset -> admin.redeliver(name, id(offset))))
                .containsExactly(true, true, false);
        assertThat(stored(retries)).containsExactly(0, 1);
        assertThat(admin.timers(new TopicPartition(retries, 0), null, 9)).isEmpty();
    }

    /** A RocketMQ message object keeps its id when it is sent again. */
    @Test
    void aSkipLeavesTheRetryOfAnotherMessageWithTheSameIdAndBody() throws Exception {
        joinWithRetryTopic("twins", 0);
        send(twin(name, "a"), twin(name, "a"));
        sendBack(name, 0, AN_HOUR);
        sendBack(name, 1, AN_HOUR);
        commit(name, 2);

        assertThat(admin.skipMessage(name, id(0))).isTrue();
        assertThat(admin.timers(new TopicPartition(retries, 0), null, 9)).isNotEmpty();
        assertThat(List.of(place(0), place(1))).containsExactly(Place.DEAD, Place.WAITING);
    }

    /** An orderly consumer makes its own copies, which do not name the original's offset. */
    @Test
    void messagesThatDifferOnlyInAPropertyGetALetterEach() throws Exception {
        join("tenants", 0, true);
        for (String tenant : List.of("a", "b")) {
            send(twin(name, tenant), twin("%DEAD%tenants", tenant).property("RETRY_TOPIC", name));
        }
        assertThat(letters()).extracting(DeadLetter::messageId).containsExactly(id(0), id(1));
    }

    /** After a failover, an orderly consumer can give up on a message twice. */
    @Test
    void aRepeatedCopyOfADeletedMessageGetsNoSecondLetter() throws Exception {
        join("repeated", 4, true);
        commit(name, 4);
        admin.trimTopic(name, admin.previewTrim(new TopicPartition(name, 0), 4).plan());
        // Two other copies take offset 2 and any free one. They must neither hide a message nor its first letter.
        send(ownCopy(MessageIds.ofPlace(uid(name), 0, 2)).body("changed"));
        send(ownCopy("unknown").body("borrowed"));
        for (int offset : List.of(2, 2, 0)) {
            send(ownCopy(MessageIds.ofPlace(uid(name), 0, offset)).body("message " + offset));
        }

        assertThat(letters())
                .extracting(letter -> letter.message().bodyAsString())
                .containsExactly("changed", "borrowed", "message 2", "message 0");
        assertThat(admin.groupLedger(name).counts(name).of(GroupLedger.Part.DEAD_LETTERED))
                .isEqualTo(4);
    }

    /** The retry that the takeover inherited holds the message's offset, so the first letter gets the next one. */
    @Test
    void aRepeatedCopyGetsNoSecondLetterAfterItsOwnOffsetHasBecomeFree() throws Exception {
        orders.create("inherited", 3);
        try (SimpleConsumer predecessor = orders.consumer("inherited", "inherited")) {
            predecessor.ack(Orders.lease(predecessor, 3).subList(1, 2));
        }
        joinExisting("inherited", true);
        pull(name);
        admin.alterTopic(name, 0, TopicSettings.defaults().withRetention(Duration.ofSeconds(1)));
        Nodes.await("retention", () -> stored(name).isEmpty());
        Message.Builder copy = ownCopy(MessageIds.ofPlace(uid(name), 0, 0)).body("message 0");
        send(copy);
        assertThat(letters()).extracting(DeadLetter::messageId).containsExactly(id(1));

        commit(name, 3);
        Nodes.await("the inherited retries to be passed on", () -> letters().size() == 1);
        send(copy);

        assertThat(letters()).extracting(DeadLetter::messageId).containsExactly(id(1));
    }

    @Test
    void skipAndDlqTakeTheClientsMsgIdEvenAfterTheOriginalIsDeleted() throws Exception {
        String msgId = "7F00000100002A9F0000000000000ABC";
        join("logged", 0, true);
        send(Message.builder(name).tag("paid").uniqueId(msgId).body("poison"));
        assertThat(command("group skip-message logged " + msgId)).contains("skipped " + id(0));
        assertThat(command("dlq show logged " + msgId)).contains("poison");
        Orders.command(single.node, 1, "dlq delete logged --id " + msgId.replace('C', 'D'));

        trimTo(1);
        RestClient http = new RestClient(single.node.httpPort());
        assertThat(http.call(null, "GET /groups/logged/dead-letters/" + msgId, "")
                        .toString())
                .startsWith("200")
                .contains(id(0).toString());
        assertThat(command("dlq delete logged --id " + msgId)).contains("deleted 1");
    }

    @Test
    void aTrimResetsAnOrderlyConsumerThatIsOnADeletedMessage() throws Exception {
        join("orderly", 4, true);
        member.tryLock();
        pull(name);
        commit(name, 1);
        trimTo(1);
        assertThat(member.pull(3).code()).isZero();

        trimTo(2);
        Command moved = member.pull(3);
        assertThat(moved.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(moved.number("nextBeginOffset")).isEqualTo(2);
        assertThat(admin.groupLedger(name).counts(name).of(GroupLedger.Part.DELETED_BY_RETENTION))
                .isOne();
    }

    @Test
    void commandsSayWhatTheyDidNotDo() throws Exception {
        joinWithRetryTopic("invoices", 2);
        sendBack(name, 0, AN_HOUR);
        assertThat(command("group describe invoices")).contains("group invoices, classic");
        assertThat(command("group skip invoices --topic invoices")).contains("retries are not skipped", retries);
        for (int i = 0; i < 2; i++) {
            assertThat(command("group pause invoicse")).contains("did you mean invoices?", "no consumer has joined it");
        }
        assertThat(command("group pause invoices")).contains("PAUSED").doesNotContain("warning");
    }

    @Test
    void aClientIdIsADuplicateOnlyIfTheOlderConnectionStillSendsHeartbeats() throws Exception {
        join("reconnected", 0, false);
        try (ClassicMember newer = new ClassicMember(single.node, name, name, name)) {
            newer.join().join();
            assertThat(admin.groupRefusals(name).toString()).doesNotContain("duplicate-client");
            member.join();
            Nodes.await("the report", () -> admin.groupRefusals(name).toString().contains("duplicate-client"));
        }
    }

    @Test
    void aSkipAfterAResetPassesAMessageThatAlsoWaitsForARetry() throws Exception {
        joinWithRetryTopic("rewound", 2);
        sendBack(name, 0, AN_HOUR);
        commit(name, 2);
        admin.resetOffset(name, name, StartFrom.earliest());

        assertThat(admin.skipMessage(name, id(0))).isTrue();
        assertThat(member.committed()).isOne();
        assertThat(admin.timers(new TopicPartition(retries, 0), null, 9)).isEmpty();
        assertThat(letters()).hasSize(1);
        GroupLedger ledger = admin.groupLedger(name, List.of(name), Duration.ofMinutes(1));
        assertThat(ledger.isBalanced()).isTrue();
        assertThat(ledger.counts(name).of(GroupLedger.Part.DEAD_LETTERED)).isOne();
    }

    @Test
    void aSkippedRetryCanBeResentAfterATakeover() throws Exception {
        joinWithRetryTopic("moved", 2);
        commit(name, 1);
        admin.redeliver(name, id(0));
        assertThat(admin.skipMessage(name, id(0))).isTrue();
        member.leave();
        Nodes.await(
                "the member leaves",
                () -> admin.describeGroup(name).orElseThrow().members().isEmpty());

        try (SimpleConsumer successor = orders.consumer(name, name)) {
            successor.ack(Orders.lease(successor, 1));
            assertThat(letters()).extracting(DeadLetter::topic).containsExactly(retries);
            assertThat(admin.resendDeadLetters(name, ALL)).isOne();
            assertThat(Orders.lease(successor, 1)).extracting(MessageView::id).containsExactly(id(0));
        }
    }

    /** More alternations than the ledger has ranges for. */
    @Test
    void filteredAndSkippedMessagesAreNotShownAsCommitted() throws Exception {
        join("picky", 0, true);
        send(IntStream.range(0, 41)
                .mapToObj(i ->
                        Message.builder(name).tag(i % 2 == 0 ? "other" : "paid").body("x"))
                .toArray(Message.Builder[]::new));
        pull(name);
        commit(name, 40);
        admin.skipBacklog(name, name);

        for (int offset = 0; offset < 40; offset++) {
            assertThat(place(offset))
                    .as("offset %d", offset)
                    .isEqualTo(offset % 2 == 0 ? Place.FILTERED : Place.COMMITTED);
        }
        assertThat(place(40)).isEqualTo(Place.SKIPPED);
    }

    private static String command(String words) {
        return Orders.command(single.node, 0, words);
    }

    private void trimTo(long offset) {
        admin.trimTopic(
                name, admin.previewTrim(new TopicPartition(name, 0), offset).plan());
    }

    private Message.Builder ownCopy(String uniqueId) {
        return Message.builder("%DEAD%" + name).uniqueId(uniqueId).property("RETRY_TOPIC", name);
    }

    private static Message.Builder twin(String topic, String tenant) {
        return Message.builder(topic)
                .uniqueId("twin")
                .tag("paid")
                .property("tenant", tenant)
                .body("x");
    }

    private void joinWithRetryTopic(String group, int messages) throws Exception {
        join(group, messages, true);
        orders.create(retries, 0);
        stored(retries);
    }

    @Test
    void aCloneReturnsToTheOriginalsOfItsSourcesRetries() throws Exception {
        join("renamed", 250, true);
        pull(name);
        commit(name, 100);
        Orders.command(single.node, 0, "group clone renamed early");
        for (int offset = 100; offset < 210; offset++) { // more than one page
            sendBack(name, offset, AN_HOUR);
        }
        commit(name, 250);

        assertThat(Orders.command(single.node, 0, "group clone renamed late")).doesNotContain("warning");
        assertThat(Stream.of("early", "late")
                        .map(copy -> admin.groupProgress(copy, name).get(0).lag()))
                .containsExactly(150L, 110L);
        assertThat(admin.groupLedger("late", List.of(), Duration.ofMinutes(1)).isBalanced())
                .isTrue();
    }

    @Test
    void retriesThatNoMemberReadsAreReported() throws Exception {
        join("pulling", 1, false);
        pull(name);
        assertThat(Orders.command(single.node, 0, "group describe pulling")).doesNotContain("warning");

        sendBack(name, 0, 1);
        commit(name, 1);
        Nodes.await("the retry", () -> stored(retries).size() == 1);
        assertThat(Orders.command(single.node, 0, "group describe pulling"))
                .contains("warning: no member reads %RETRY%pulling", "lag 1");
        assertThat(Orders.command(single.node, 0, "group describe pulling --json"))
                .contains("%RETRY%pulling")
                .doesNotContain("warning");
        Orders.command(single.node, 0, "group current pulling");

        pull(retries);
        commit(retries, 1);
        assertThat(Orders.command(single.node, 0, "group describe pulling")).doesNotContain("warning");
    }

    private void join(String group, int messages, boolean readsRetries) throws Exception {
        orders.create(group, messages);
        joinExisting(group, readsRetries);
    }

    private void joinExisting(String group, boolean readsRetries) throws Exception {
        name = group;
        retries = "%RETRY%" + group;
        // With its leader elected, no send-back has to be repeated.
        orders.create("%DEAD%" + name, 0);
        stored("%DEAD%" + name);
        member = new ClassicMember(single.node, name, name, name);
        succeed(
                34,
                Map.of(),
                "{'clientID':'%1$s','consumerDataSet':[{'groupName':'%1$s','subscriptionDataSet':[{'topic':'%1$s','subString':'paid'}%2$s]}]}"
                        .formatted(name, readsRetries ? ",{'topic':'" + retries + "'}" : ""));
        Nodes.await(
                "the member",
                () -> admin.describeGroup(name)
                        .filter(found -> !found.members().isEmpty())
                        .isPresent());
    }

    private void succeed(int code, Map<String, String> fields, String json) throws Exception {
        Nodes.await("request " + code, () -> member.ask(code, fields, json).code() == 0);
    }

    private void pull(String topic) throws Exception {
        succeed(
                11,
                Map.of(
                        "topic",
                        topic,
                        "queueOffset",
                        "0",
                        "maxMsgNums",
                        "32",
                        "sysFlag",
                        "4",
                        "subscription",
                        topic.equals(name) ? "paid" : "*"),
                "");
    }

    private void sendBack(String topic, long offset, int level) throws Exception {
        succeed(
                36,
                Map.of(
                        "group",
                        name,
                        "offset",
                        "" + OffsetId.of(uid(topic), 0, offset, false).pack(),
                        "delayLevel",
                        "" + level),
                "");
    }

    private void commit(String topic, long offset) throws Exception {
        succeed(15, Map.of("topic", topic, "commitOffset", "" + offset), "");
    }

    private List<DeadLetter> letters() throws Exception {
        Nodes.await(
                "the registration", () -> admin.deadLetters(name, ALL, null, 1).pending() == 0);
        return admin.deadLetters(name, ALL, null, 100).letters();
    }

    private GroupTrace trace(long offset) {
        return admin.trace(id(offset)).orElseThrow().groups().get(0);
    }

    private Place place(long offset) {
        return trace(offset).place();
    }

    private MessageId id(long offset) {
        return new MessageId(uid(name), 0, offset);
    }

    private static long uid(String topic) {
        return admin.describeTopic(topic).orElseThrow().uid();
    }

    private static void send(Message.Builder... messages) {
        try (Producer producer = orders.client().producer()) {
            Stream.of(messages).forEach(message -> producer.send(message.build()));
        }
    }

    private static List<Integer> stored(String topic) {
        return admin.find(MessageQuery.byTime(topic, null, null))
                .flatMap(message -> Orders.numbersIn(message.bodyAsString()).stream())
                .toList();
    }

    private static Predicate<Pattern> metricsMatch() throws IOException {
        try (InputStream in = URI.create("http://127.0.0.1:" + single.node.httpPort() + "/metrics")
                .toURL()
                .openStream()) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return pattern -> pattern.matcher(text).find();
        }
    }
}
