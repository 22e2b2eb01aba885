package io.raftmq.broker.partition;

import io.raftmq.broker.partition.format.EntryReader;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.partition.query.DeadLetterQueues;
import io.raftmq.broker.partition.query.GroupStandings;
import io.raftmq.broker.partition.query.MessagePlaces;
import io.raftmq.broker.partition.query.StoredMessages;
import io.raftmq.broker.partition.query.WaitingMessages;
import io.raftmq.broker.partition.state.Changes;
import io.raftmq.broker.partition.state.Checkpoints;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.broker.partition.state.StateInvariants;
import io.raftmq.broker.partition.state.StateLoader;
import io.raftmq.broker.partition.state.StatePersister;
import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;

/** A partition's state as it was read, and all that reads on in it; replaced whole when a snapshot was installed. */
final class LoadedState {
    final StateReader reader;
    final PartitionState state;
    final QueueIndex queue;
    final Checkpoints checkpoints;
    final StoredMessages messages;
    final Archive archive;
    final WaitingMessages waiting;
    final GroupStandings groups;
    final DeadLetterQueues deadLetters;

    /** @throws UnreadableEntryException if the state is of a newer format or damaged */
    LoadedState(StateReader reader) {
        this.reader = reader;
        state = new StateLoader(reader).load();
        queue = StateLoader.read(() -> new QueueIndex(reader, state.head));
        checkpoints = StateLoader.read(() -> Checkpoints.load(reader, state.groups));
        messages = new StoredMessages(state, queue);
        archive = new Archive(reader, state.head, state.heldTables);
        waiting = new WaitingMessages(state);
        groups = new GroupStandings(state);
        deadLetters = new DeadLetterQueues(state, new MessagePlaces(reader, state, queue));
    }

    /** What a record does to the state. */
    interface Effect {
        void apply(PartitionRecord record, PartitionState.At at, Changes changes);
    }

    /** Gives effect to an entry. */
    void apply(EntryReader entry, long raftIndex, long term, StateWriter out, Effect effect) {
        state.overlay.writesTo(out);
        checkpoints.between(state.head.groupTimeMs(), entry.groupTimeMs(), state.groups, out);
        StatePersister persister = new StatePersister(out, state, queue, checkpoints);
        state.head.entry(raftIndex, term, entry.groupTimeMs());
        while (entry.hasNext()) {
            PartitionRecord record = entry.next();
            effect.apply(
                    record,
                    new PartitionState.At(
                            raftIndex, term, state.head.groupTimeMs(), entry.bodyPosition(), entry.bodyLength()),
                    persister);
        }
        entry.end();
        persister.head(state.head);
        StateInvariants.check(state);
    }
}
