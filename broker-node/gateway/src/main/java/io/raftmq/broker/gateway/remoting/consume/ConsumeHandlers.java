package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.meta.record.FeatureLevel;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Registers the requests of consumers that pull, and the heartbeats of all clients. */
public final class ConsumeHandlers {
    private ConsumeHandlers() {}

    public static MembershipHandlers register(CommandTable table, GatewayContext context, PopMode pop) {
        CanaryProperties canaryProperties = new CanaryProperties(context);
        Subscriptions subscriptions = new Subscriptions(
                context.clients()::members,
                context.counters(),
                group -> context.node().api().image().group(group),
                canaryProperties::of,
                System::nanoTime);
        Rebalances rebalances = new Rebalances(context);
        GroupReporter reporter = new GroupReporter(context, subscriptions, pop);
        pop.onChange(group -> {
            reporter.membersChanged(group);
            rebalances.membersChanged(group);
        });
        PushGroups pushGroups = new PushGroups(System::nanoTime);
        BooleanSupplier maySplit =
                () -> context.node().api().image().featureLevel() >= FeatureLevel.MEMBER_SUBSCRIPTIONS;
        Cohorts cohorts = new Cohorts(System::nanoTime, maySplit, canaryProperties::of);
        RetryWaits retryWaits = new RetryWaits(System::nanoTime);
        RetrySides retrySides = new RetrySides(
                subscriptions,
                cohorts,
                () -> context.node().api().image().featureLevel() >= FeatureLevel.CANARY_POSITIONS);
        FilterSplits splits = new FilterSplits(subscriptions, retrySides, maySplit, System::nanoTime);
        context.every(Duration.ofSeconds(5), context.node().loops().next(), splits::evict);
        UnstoredCommits unstored = new UnstoredCommits(context);
        context.clients().onGroupChange(group -> {
            var unused = unstored.store(group);
            cohorts.changed(group, context.clients().members(group));
            retryWaits.changed(group, context.clients().members(group));
            pushGroups.changed(group, context.clients().members(group));
            subscriptions.changed(group);
            reporter.membersChanged(group);
            rebalances.membersChanged(group);
        });

        QueueCalls queues = new QueueCalls();
        ReadAhead readAhead = new ReadAhead();
        SubscriptionVersions versions = new SubscriptionVersions(context.clients());
        StalledResets resets = new StalledResets(rebalances);
        MembershipHandlers membership =
                new MembershipHandlers(context, queues, unstored, versions, cohorts, pop, reporter);
        membership.register(table);
        VipMembers vipMembers = new VipMembers(context, splits, rebalances);
        CommitHandlers commits = new CommitHandlers(
                context, queues, reporter, rebalances, pushGroups, cohorts, splits, resets, vipMembers, unstored);
        commits.register(table);
        vipMembers.register(table);
        new LockHandlers(context, queues, rebalances, readAhead, cohorts, splits, resets).register(table);
        BroadcastOffsets broadcasts = commits.broadcasts();
        OffsetHandlers.register(table, context, broadcasts);
        PullHandler pull = new PullHandler(
                context,
                subscriptions,
                versions,
                cohorts,
                retrySides,
                retryWaits,
                new PullPositions(context, queues, rebalances, splits, broadcasts),
                readAhead,
                unstored);
        table.register(PullHandler.PULL_MESSAGE, pull);
        table.register(PullHandler.LITE_PULL_MESSAGE, pull);
        return membership;
    }
}
