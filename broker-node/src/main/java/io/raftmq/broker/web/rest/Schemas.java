package io.raftmq.broker.web.rest;

import io.raftmq.client.cli.support.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The shapes of responses, and their translation into OpenAPI schemas. An object is a list of {@code key:type}. A type is
 * {@code text} (the default), {@code int}, {@code number}, {@code bool}, {@code id} (64 bits, as a string), {@code time},
 * {@code duration}, {@code size}, {@code map} (of strings), a name from this class, or {@code [type]}. A {@code ?} after a type
 * allows null, and one after a key allows the key to be absent.
 */
final class Schemas {

    private static final String TOPIC = "name uid replicationFactor:int retentionMs:int retentionBytes:int flush"
            + " maxMessageBytes:int dedupeWindowMs:int? diskFullPolicy partitions:[Placement]";
    private static final String PLACEMENT =
            "topic partition:int leader:int term:id replicas:[int] targetReplicas:[int]";
    private static final String MESSAGE =
            "id topic partition:int offset:id tag:text? keys:[text] uniqueId:text? properties:map"
                    + " messageGroup:text? flag:int priority:int bornTime:time bornHost:text? storeTime:time attempt:int bodyBase64 body?";
    private static final String DEAD_LETTER =
            "id topic number:id reason attempts:int firstFailure:time lastFailure:time note tag:text? keys:[text]";

    static final Map<String, String> NAMED = new TreeMap<>(Map.ofEntries(
            Map.entry("Error", "error:Failure"),
            Map.entry("Failure", "code message outcomeUnknown:bool"),
            Map.entry(
                    "Cluster",
                    "clusterId metaLeader:int metadataIndex:id featureLevel:int nodes:[Node] missingNodes:[int]"),
            Map.entry(
                    "Node",
                    "id:int alive:bool draining:bool client raft http rack epoch:id metaVoter:bool maxFeatureLevel:int maxReplicas:int version:text?"),
            Map.entry(
                    "Scrub",
                    "node:int finished:bool bytesRead:int entriesRepaired:int unrepaired:int findings:[ScrubFinding]"),
            Map.entry("Diagnosis", "clusterId nodes:int respondingNodes:int partitions:int findings:[Finding]"),
            Map.entry("Finding", "severity check node:int? problem advice"),
            Map.entry("ScrubFinding", "description repaired:bool givenUp:bool"),
            Map.entry("Client", "node:int protocol address clientId user software groups:[text]"),
            Map.entry(
                    "AuditEntry", "time:time node:int user address clientId action target details outcomeUnknown:bool"),
            Map.entry("Setting", "node:int key value origin source live:bool"),
            Map.entry("RebalanceMove", "topic partition:int from:[int] to:[int]"),
            Map.entry("NodeLoad", "node:int rack replicas:int replicasAfter:int leaders:int leadersAfter:int"),
            Map.entry("Placement", PLACEMENT),
            Map.entry("Partition", PLACEMENT + " logStartOffset:id? endOffset:id? bytes:int?"),
            Map.entry("Topic", TOPIC),
            Map.entry(
                    "TopicDetails",
                    TOPIC
                            + " messages:int bytes:int offsets:[TopicOffsets] groups:[TopicGroup] missingPartitions:[int]"),
            Map.entry("TopicOffsets", "partition:int logStartOffset:id endOffset:id bytes:int"),
            Map.entry("TopicGroup", "group lag:int deadLetters:int"),
            Map.entry(
                    "TopicSummary",
                    "name partitions:int messages:int bytes:int messagesInPerSecond:number messagesOutPerSecond:number groups:[text] lag:int complete:bool"),
            Map.entry("LossAudit", "producers:int messages:int lost:int twice:int listed:[ProducerAudit]"),
            Map.entry(
                    "ProducerAudit",
                    "partition:int producerId:id epoch:int messages:int lost:int twice:int notQueued:int gaps:[[id]]"),
            Map.entry(
                    "Refusal",
                    "kind temporary:bool protocol topic clientId reason advice count:int firstAgoMs:int lastAgoMs:int"),
            Map.entry("GroupSummary", "group mode lag:int deadLetters:int topics:[text] complete:bool"),
            Map.entry(
                    "Group",
                    "group mode classic:bool conflicts:[text] refusals:[Refusal] subscriptionVersion:id subscriptions:map revision:id members:[text] lag:int filtered:int settings:GroupSettings progress:[Progress]"),
            Map.entry(
                    "GroupSettings",
                    "retry:text? maxAttempts:int? whenExhausted:text? consumeTimeoutMs:int? deadLetterRetentionMs:int? expiredTo:text?"),
            Map.entry(
                    "Progress",
                    "topic partition:int offset:id logStartOffset:id endOffset:id owner lag:int outstanding:int oldestOutstanding:id filtered:int slowestMember"),
            Map.entry(
                    "Lag",
                    "group topics:[text] lag:int active:int ready:int inFlight:int retrying:int fifoWaiting:int deadLetters:int ageSeconds:number"),
            Map.entry(
                    "Ledger",
                    "group complete:bool balanced:bool counts:LedgerCounts topics:[LedgerTopic] unavailable:[LedgerGap] notes:[LedgerNote]"),
            Map.entry(
                    "LedgerCounts",
                    "total:int beforeStart:int acknowledged:int committed:int filtered:int expired:int skipped:int deletedByRetention:int deletedForSpace:int lost:int deadLettered:int unknown:int retrying:int inFlight:int waiting:int discrepancy:int"),
            Map.entry("LedgerTopic", "topic counts:LedgerCounts partitions:[LedgerPartition]"),
            Map.entry("LedgerPartition", "partition:int counts:LedgerCounts"),
            Map.entry("LedgerGap", "topic partition:int reason"),
            Map.entry("LedgerNote", "code text"),
            Map.entry("OffsetMove", "topic partition:int offset:id lag:int oldOffset:id oldLag:int dryRun:bool"),
            Map.entry("GroupCopy", "topic partition:int offset:id stateAt"),
            Map.entry("Sent", "id topic partition:int offset:id storeTime:time duplicate:bool"),
            Map.entry("SendResult", "sent?:Sent error?:Failure"),
            Map.entry("Message", MESSAGE),
            Map.entry("Delivery", MESSAGE + " receipt"),
            Map.entry(
                    "Trace",
                    "id topic state bornTime:time? bornHost:text? storeTime:time? producerId:id? producerEpoch:int? sequence:id? raftIndex:id queuedIndex:id logIndex:id due:time? transactionOf:text? heldUntil:time? decidedBy:text? groups:[GroupTrace]"),
            Map.entry(
                    "GroupTrace",
                    "group place attempt:int member until:time? lastFailure:TraceFailure? deadLetter:id? begunOffset:id begunAt:time? events:[TraceEvent]"),
            Map.entry("TraceFailure", "reason attempt:int time:time note"),
            Map.entry("TraceEvent", "kind time:time member attempt:int reason:text? note"),
            Map.entry("DeadLetter", DEAD_LETTER),
            Map.entry("DeadLetterDetails", DEAD_LETTER + " message:Message?"),
            Map.entry("Timer", "id due:time sent:time"),
            Map.entry("Transaction", "id group stored:time checks:int nextCheck:time expires:time"),
            Map.entry(
                    "User",
                    "name administrator:bool observer:bool send:[text] receive:[text] groups:[text] hasSigningSecret:bool"),
            Map.entry("Quota", "kind name sendMessages:int sendBytes:int receiveMessages:int receiveBytes:int")));

    private Schemas() {}

    static String itemOf(String listType) {
        return listType.substring(1, listType.length() - 1);
    }

    /** The schema of a named type, or of an object with these keys. */
    static Object response(String nameOrKeys) {
        if (NAMED.containsKey(nameOrKeys)) {
            return type(nameOrKeys);
        }
        return object(Stream.of(nameOrKeys.split(" ", -1))
                .map(key -> Field.of(key, ""))
                .map(key -> new Field(
                        key.name().replace("?", ""), key.type(), !key.name().endsWith("?"), ""))
                .toList());
    }

    static Object object(List<Field> fields) {
        Map<String, Object> properties = new LinkedHashMap<>();
        for (Field field : fields) {
            Object type = type(field.type());
            properties.put(
                    field.name(),
                    field.description().isEmpty() ? type : Output.plus(type, "description", field.description()));
        }
        Object schema = Json.map("type", "object", "properties", properties);
        List<String> required =
                fields.stream().filter(Field::required).map(Field::name).toList();
        return required.isEmpty() ? schema : Output.plus(schema, "required", required);
    }

    static Object type(String type) {
        if (type.endsWith("?")) {
            return Json.map("anyOf", List.of(type(type.substring(0, type.length() - 1)), Json.map("type", "null")));
        } else if (type.startsWith("[")) {
            return Json.map("type", "array", "items", type(itemOf(type)));
        }
        return switch (type) {
            case "text" -> Json.map("type", "string");
            case "int" -> Json.map("type", "integer", "format", "int64");
            case "number" -> Json.map("type", "number");
            case "bool" -> Json.map("type", "boolean");
            case "id" -> Json.map("type", "string", "pattern", "^-?[0-9]+$");
            case "time" -> Json.map("type", "string", "format", "date-time");
            case "duration" -> Json.map("type", "string", "examples", List.of("30s"));
            case "size" -> Json.map("type", "string", "examples", List.of("4MiB"));
            case "map" -> Json.map("type", "object", "additionalProperties", type("text"));
            default -> Json.map("$ref", "#/components/schemas/" + type);
        };
    }
}
