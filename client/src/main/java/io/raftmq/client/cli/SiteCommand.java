package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.FailureCode;
import io.raftmq.client.MoveProgress;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.admin.SiteCalls;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.doctor.SiteStatus;
import io.raftmq.client.doctor.StalledSwitch;
import io.raftmq.client.ops.json.SiteJson;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The active and the standby site. */
@Command(
        name = "site",
        subcommands = {PromoteCommand.class, SalvageCommand.class},
        description = "Shows the standby site's lag, and changes which site is active.",
        footer = {"", "Examples:", "  raftmq site status", "  raftmq site switch b"})
final class SiteCommand {
    private static final long POLL_MILLIS = 500;

    /** How long a switch may stand still while a site is down. Going back from a dead site can still succeed. */
    private static final Duration STALL = Duration.ofSeconds(15);

    private final RootCommand root;

    SiteCommand(RootCommand root) {
        this.root = root;
    }

    @Command(
            description = {
                "Shows the sites, the standby's lag, and the partitions that are behind or have no complete copy.",
                "Works from either site, also while the other is down."
            })
    int status(@Option(names = "--all", description = "List every partition, as --json does") boolean all) {
        return root.show(admin -> {
            SiteStatus status = SiteCalls.of(admin).status();
            return Shown.of(SiteText.of(status, all), SiteJson.STATUS.json(status));
        });
    }

    @Command(
            name = "switch",
            description = {
                "Makes the standby site active and the other one the standby, without loss. Both must be up.",
                "Waits for the switch, which continues if the command is interrupted. Repeat it to wait again."
            })
    int switchTo(
            @Parameters(paramLabel = "SITE", description = "The site that becomes active") String site,
            @Option(names = "--no-wait", description = "Return once the switch has begun") boolean noWait,
            @Mixin Confirmation confirmation)
            throws IOException, InterruptedException {
        Optional<String> stalled;
        try (RaftMqClient client = root.connect()) {
            SiteCalls sites = SiteCalls.of(client.admin());
            if (sites.roles().getStandbySite().equals(site)) {
                confirmation.ask(root, "Move all leaders and clients to site " + site + "?", "nothing was moved");
            }
            boolean done = sites.switchTo(site);
            stalled = done || noWait ? Optional.empty() : await(client.admin(), site);
            if (stalled.isEmpty()) {
                done |= !noWait;
                root.print(Shown.of(
                        done ? "site " + site + " is active" : "switching to site " + site,
                        SiteJson.SWITCH.json(new SiteJson.Switch(site, done))));
                return ExitCodes.OK;
            }
        } catch (RaftMqException e) {
            throw ExitCodes.of(e) == ExitCodes.UNREACHABLE ? withoutLeader(e) : e;
        }
        throw new RaftMqException(
                FailureCode.TIMED_OUT, true, false, "the switch to site " + site + " is stuck. " + stalled.get());
    }

    private static RaftMqException withoutLeader(RaftMqException cause) {
        String detail = cause.code() == FailureCode.NOT_META_LEADER
                ? "no metadata leader"
                : String.valueOf(cause.getMessage()).replace(cause.code() + ": ", "");
        return new RaftMqException(
                cause.code(),
                cause.retryable(),
                cause.outcomeUnknown(),
                "a switch needs both sites, but the active site does not respond or has no majority (" + detail
                        + "). Check with raftmq site status; if a site is lost, use raftmq site promote for the other",
                cause);
    }

    @Command(description = "Removes the nodes of a standby site that is down for good.")
    int remove(
            @Parameters(paramLabel = "SITE", description = "The standby site") String site,
            @Mixin Confirmation confirmation)
            throws IOException {
        confirmation.ask(root, "Remove site " + site + " and give up its copies?", "nothing was removed");
        return root.show(admin -> {
            SiteCalls.of(admin).remove(site);
            return Shown.of("removed site " + site, SiteJson.REMOVED.json(site));
        });
    }

    /** Returns nothing once the switch has ended, or advice if it cannot. */
    private Optional<String> await(Admin admin, String site) throws InterruptedException {
        SiteCalls sites = SiteCalls.of(admin);
        MoveProgress last = null;
        long stalledSince = System.nanoTime();
        for (MetadataResponse roles = sites.roles(); isSwitching(roles, site); roles = sites.roles()) {
            MoveProgress now = admin.moveProgress();
            if (!now.equals(last) && !root.json()) {
                root.progress()
                        .println(
                                now.done()
                                        ? "moving the metadata group"
                                        : RebalanceRun.shown(now).text());
                root.progress().flush();
            }
            Optional<String> advice =
                    StalledSwitch.advice(nodesOf(roles.getSwitchingFrom(), roles), nodesOf(site, roles));
            if (advice.isEmpty() || last == null || now.queued() + now.moving() < last.queued() + last.moving()) {
                stalledSince = System.nanoTime();
            } else if (System.nanoTime() - stalledSince > STALL.toNanos()) {
                return advice;
            }
            last = now;
            Thread.sleep(POLL_MILLIS);
        }
        return Optional.empty();
    }

    private static SiteStatus.Site nodesOf(String site, MetadataResponse roles) {
        List<NodeInfo> nodes = roles.getNodesList().stream()
                .filter(node -> node.getSite().equals(site))
                .toList();
        return new SiteStatus.Site(
                site,
                site.equals(roles.getActiveSite()),
                nodes.stream().map(NodeInfo::getId).toList(),
                nodes.stream()
                        .filter(node -> !node.getAlive())
                        .map(NodeInfo::getId)
                        .toList());
    }

    private static boolean isSwitching(MetadataResponse roles, String site) {
        if (!roles.getActiveSite().equals(site)) {
            throw new CancellationException("the switch was replaced by one to site " + roles.getActiveSite());
        }
        return !roles.getSwitchingFrom().isEmpty();
    }
}
