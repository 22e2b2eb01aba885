package io.raftmq.broker.request.routing;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Checks the waiting calls of one event loop with a single timer, which stops when there are none. Thread-safe. */
final class Sweep {
    private final EventExecutor loop;
    private final int periodMs;
    private final List<Member> members = new ArrayList<>();
    private boolean scheduled;

    abstract static class Member {
        /** Its position in the list, for removal in constant time; -1 if it has none. */
        private int index = -1;

        /** Runs on the loop. A sweep that has begun also checks the members that are removed meanwhile. */
        abstract void check();
    }

    Sweep(EventExecutor loop, int periodMs) {
        this.loop = loop;
        this.periodMs = periodMs;
    }

    synchronized void add(Member member) {
        if (!scheduled) {
            schedule();
        }
        member.index = members.size();
        members.add(member);
    }

    synchronized void remove(Member member) {
        if (member.index < 0) {
            return;
        }
        Member last = members.remove(members.size() - 1);
        if (member.index < members.size()) {
            last.index = member.index;
            members.set(last.index, last);
        }
        member.index = -1;
    }

    private void schedule() {
        var unused = loop.schedule(() -> beginSweep().forEach(Member::check), periodMs, TimeUnit.MILLISECONDS);
        scheduled = true;
    }

    private synchronized List<Member> beginSweep() {
        scheduled = false;
        if (!members.isEmpty()) {
            schedule();
        }
        return new ArrayList<>(members);
    }
}
