package io.raftmq.chaos.planted;

import java.util.List;
import java.util.stream.Stream;

/** The mistakes that the checkers must see. */
final class PlantedBugs {
    private static final String STORE = "io.raftmq.store.";
    private static final String LOG = "io.raftmq.store.commitlog.";
    private static final String PARTITION = "io.raftmq.broker.partition.";
    private static final String METADATA = "io.raftmq.meta.";

    // Symptoms that several bugs share.
    private static final String WRONG_ENTRIES = "the log has \\[\\d+, \\d+], none of";
    private static final String CORRUPT = "groups that a crash left damaged|entry \\d+ is damaged in";
    private static final String LOST_VOTE = "the last answered vote|its vote is lost";
    private static final String SILENTLY_CUT = "the end of a log that is not quarantined";
    private static final String NOT_AS_DECIDED = "which is not what was decided";
    private static final String REPLICAS_DIFFER = "two replicas at the same index";
    private static final String FALSE_ANSWER = "was acked, and is leased|was answered and is not stored";
    private static final String NO_COMMIT =
            "^violated: any live majority commits within a bound: nothing is committed within 10000 ms";
    private static final String STALE_ANSWER = "the refusal of|the revision last acknowledged";

    private static final List<PlantedBug> OF_THE_LOG = List.of(
            crash(
                    "a sync is skipped",
                    "segment.Segment",
                    "long size = allocated; file.force();",
                    "long size = allocated;",
                    WRONG_ENTRIES + "|" + CORRUPT),
            crash(
                    "entries are answered before they are synced",
                    "write.LogWriter",
                    "if (sync) { sync(); }",
                    "markSynced();",
                    WRONG_ENTRIES),
            crash(
                    "a truncation's marker is dropped",
                    "write.MarkerRequest",
                    "to.addBounds(erase",
                    "if (erase) to.addBounds(erase",
                    WRONG_ENTRIES),
            crash(
                    "the index is off by one after recovery",
                    "index.GroupIndex",
                    "last = contents.last; }",
                    "last = contents.last - 1; }",
                    WRONG_ENTRIES),
            crash(
                    "a finished segment is not synced",
                    "write.LogStream",
                    "appender.end(syncedPosition, orderKey, true); sync();",
                    "appender.end(syncedPosition, orderKey, true);",
                    CORRUPT),
            crash("a vote is answered before it is synced", "write.VoteFile", "to.force();", "", LOST_VOTE),
            crash(
                    "the vote journal gets its name before it is synced",
                    "write.VoteFile",
                    "fresh.force();",
                    "",
                    LOST_VOTE),
            crash(
                    "a segment's name is not synced",
                    "segment.SegmentFiles",
                    "file.force(); disk.syncDirectory();",
                    "file.force();",
                    WRONG_ENTRIES),
            crash(
                    "a file that is written again gets its name before its head is synced",
                    "segment.SegmentFiles",
                    "spare.size(), size); file.force();",
                    "spare.size(), size);",
                    CORRUPT),
            crash(
                    "a former segment's records are taken for the log's",
                    "segment.SegmentFiles",
                    "options.segmentBytes()), salts.getAsLong(), cold)",
                    "options.segmentBytes()), 7, cold)",
                    CORRUPT),
            crash(
                    "a marker goes with its segment",
                    "write.Reclaimer",
                    "writer.write(markers);",
                    "markers.clear();",
                    CORRUPT),
            crash(
                    "what was moved is deleted before the copy is synced",
                    "write.Relocation",
                    "stream.sync(); // The originals go on the strength of these copies, so that they were synced must be provable. stream.prove(key); stream.sync();",
                    "",
                    CORRUPT),
            crash(
                    "a torn batch is believed",
                    "segment.SegmentScanner",
                    "if (!window.payloadIntact(header, offset)) { return null; } records.add",
                    "records.add",
                    CORRUPT),
            crash(
                    "the end that a failed sync left in the cache is believed",
                    "Recovery",
                    "from = Math.max(SegmentHeader.BYTES, scan.lastSynced() - segment.start());",
                    "from = segment.end();",
                    CORRUPT),
            crash(
                    "a cut suffix is answered before it is synced",
                    "GroupView",
                    "index.first(), lastKept, true)",
                    "index.first(), lastKept, false)",
                    WRONG_ENTRIES),
            crash(
                    "an erasure leaves what earlier segments say",
                    "segment.GroupContents",
                    "wiped = true;",
                    "",
                    WRONG_ENTRIES + "|" + CORRUPT),
            damage(
                    "a wrong checksum is swallowed",
                    "read.RecordReader",
                    "Checksums.of(payload) == header.payloadCrc()",
                    "Checksums.of(payload) != 0",
                    "a payload that was read without an error"),
            damage(
                    "a segment cut off is taken for a torn one",
                    "segment.SegmentScanner",
                    "if (!sealed && !damaged && isCutOff())",
                    "if (false)",
                    SILENTLY_CUT),
            damage(
                    "damage below a proven sync is cut",
                    "segment.SegmentScanner",
                    "while (!sealed && at < proven)",
                    "while (damaged && at < proven)",
                    SILENTLY_CUT));

    private static final List<PlantedBug> OF_THE_PARTITION = List.of(
            partition(
                    "a snapshot forgets the producers",
                    "state.StatePersister",
                    "out.put(StateKeys.producer(producer.id()), StateValues.producer(producer));",
                    "",
                    "the stored producers"),
            partition(
                    "what was decided upon a lost entry takes effect",
                    "PartitionMachine",
                    "entry.ordinal() == head.chainNextIn(term);",
                    "entry.ordinal() >= head.chainNextIn(term);",
                    NOT_AS_DECIDED),
            partition(
                    "an entry is applied twice after a snapshot",
                    "PartitionMachine",
                    "raftIndex <= head.lastIndex()",
                    "raftIndex < 0",
                    REPLICAS_DIFFER + "|no gap"),
            partition(
                    "an answer is told before the commit",
                    "decide.common.ProposedEntry",
                    "listeners.add(listener);",
                    "listener.accept(Outcome.APPLIED);",
                    FALSE_ANSWER + "|was stored at .* and at"),
            partition(
                    "a failure is told as success",
                    "decide.common.Pipeline",
                    "settle(inFlight.removeLast(), Outcome.WITHOUT_EFFECT);",
                    "settle(inFlight.removeLast(), Outcome.APPLIED);",
                    FALSE_ANSWER),
            partition(
                    "what was lost with a leader is told as stored",
                    "decide.common.Pipeline",
                    "settle(inFlight.remove(), Outcome.UNKNOWN);",
                    "settle(inFlight.remove(), Outcome.APPLIED);",
                    FALSE_ANSWER),
            partition(
                    "the leader's view outlives a failed proposal",
                    "decide.common.Pipeline",
                    "leasesLost = leases(); view = PartitionState.ahead(applied, limits);",
                    "leasesLost = leases();",
                    NOT_AS_DECIDED),
            partition(
                    "a lease's id is given twice",
                    "state.PartitionHead",
                    "leases = leasesIn(term) + 1;",
                    "leases = leasesIn(term) + 1; if (leases % 50 == 0) { leases--; }",
                    "lease id \\d+ is new"),
            partition(
                    "an ack is not kept",
                    "state.StatePersister",
                    "buffered.delete(StateKeys.run(group.number(), first));",
                    "",
                    "the stored deliveries"),
            partition(
                    "a delivery is not kept",
                    "state.StatePersister",
                    "buffered.put(StateKeys.run(group.number(), run.first()), StateValues.run(run));",
                    "",
                    "the stored deliveries|" + REPLICAS_DIFFER),
            partition(
                    "a group's cursor is not kept",
                    "state.StatePersister",
                    "out.put(StateKeys.group(group.number()), StateValues.group(group));",
                    "",
                    "the state holds data of group \\d+, but not the group"),
            partition(
                    "the last offset commit is lost",
                    "state.StatePersister",
                    "out.put(StateKeys.committed(group.number()), "
                            + "StateValues.committed(committed, group.committedMs()));",
                    "",
                    "begins where it was committed|two replicas at the same index"),
            partition(
                    "an owner that was overtaken commits",
                    "decide.OffsetDecider",
                    "if (request.getEpoch() != stored.epoch()) {",
                    "if (request.getEpoch() > stored.epoch()) {",
                    "epoch \\d+ commits after"),
            partition(
                    "a repeated batch is stored again",
                    "decide.produce.ProduceDecider",
                    "header.firstSequence() == producer.nextSequence()",
                    "header.firstSequence() <= producer.nextSequence()",
                    "is stored twice|was stored at .* and at"),
            partition(
                    "a dead letter is not kept",
                    "state.StatePersister",
                    "DeadLetterLayout.put(out, group, letter);",
                    "",
                    "the bodies that dead letters pin"));

    private static final List<PlantedBug> OF_THE_METADATA = List.of(
            metadata(
                    "a deposed leader answers from what it has",
                    "runtime.MetadataLeader",
                    "var unused = group.readBarrier().whenCompleteAsync((done, failure) -> confirmed(batch, failure), loop);",
                    "confirmed(batch, null);",
                    STALE_ANSWER),
            metadata(
                    "a deposed leader refuses by what it has",
                    "runtime.MetadataLeader",
                    "batch.refuse(refused, request.future());",
                    "request.future().completeExceptionally(refused);",
                    "the refusal of"),
            metadata(
                    "a group's revision is not kept",
                    "record.GroupValues",
                    ".setRevision(group.revision())",
                    "",
                    "the revision last acknowledged"));

    private static final List<PlantedBug> OF_REPLICATION = List.of(
            new PlantedBug(
                    "a replica that returns empty votes as its erased predecessor",
                    Hunt.ERASED_REPLICA_RETURNS,
                    STORE + "raft.Joining",
                    "return voters.contains(self) ? founder() : null;",
                    "return founder();",
                    "^violated: a committed entry is never lost or changed"),
            new PlantedBug(
                    "a follower keeps entries in its log cache until they are applied",
                    Hunt.SECOND_MEMBER_FAR_BEHIND,
                    STORE + "raft.ReplicaLogManager",
                    "cache.removeFromFirstWhen(entry -> entry.getId().getIndex() <= index);",
                    "",
                    NO_COMMIT),
            new PlantedBug(
                    "a voter refuses pre-votes from outside its own configuration",
                    Hunt.VOTER_MISSED_A_CHANGE,
                    STORE + "transport.ReplicaRequests",
                    "PreVotes.answer(node, request)",
                    "((RaftServerService) node).handlePreVoteRequest(request)",
                    NO_COMMIT),
            new PlantedBug(
                    "the log is overwritten below the applied index, and the state is kept",
                    Hunt.MAJORITY_FORGETS,
                    STORE + "raft.DivergenceCheck",
                    List.of(
                            new PlantedBug.Edit("if (!contradicts ||", "if (true ||"),
                            new PlantedBug.Edit("if (index > applied) {", "if (true) {")),
                    "^violated: equal state hash at equal index"),
            new PlantedBug(
                    "a leader that meets a corrupt entry quarantines itself instead of repairing it",
                    Hunt.LEADER_MEETS_CORRUPTION,
                    STORE + "raft.RepairingReads",
                    List.of(
                            new PlantedBug.Edit("if (ReplicatorReads.isReading()) {", "if (false) {"),
                            new PlantedBug.Edit("if (!group.mayWait() || peers().isEmpty()) {", "if (true) {")),
                    "^violated: corruption never takes the last majority away"));

    /** All of them. */
    static final List<PlantedBug> ALL = Stream.of(OF_THE_LOG, OF_THE_PARTITION, OF_THE_METADATA, OF_REPLICATION)
            .flatMap(List::stream)
            .toList();

    private PlantedBugs() {}

    private static PlantedBug crash(String what, String type, String right, String wrong, String symptom) {
        return new PlantedBug(what, Hunt.CRASHES, LOG + type, right, wrong, symptom);
    }

    private static PlantedBug damage(String what, String type, String right, String wrong, String symptom) {
        return new PlantedBug(what, Hunt.DAMAGE, LOG + type, right, wrong, symptom);
    }

    private static PlantedBug partition(String what, String type, String right, String wrong, String symptom) {
        return new PlantedBug(what, Hunt.PARTITION, PARTITION + type, right, wrong, symptom);
    }

    private static PlantedBug metadata(String what, String type, String right, String wrong, String symptom) {
        return new PlantedBug(what, Hunt.METADATA, METADATA + type, right, wrong, symptom);
    }
}
