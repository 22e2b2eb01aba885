package io.raftmq.broker.gateway.remoting.admin;

import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import java.util.HashMap;
import java.util.Map;

/** RocketMQ's requests that the gateway does not serve. The refusal names the request and what to use instead. */
public final class UnsupportedRequests {
    private static final Map<Integer, String> REMARKS = new HashMap<>();

    static {
        add(
                "use raftmq topic create, or mqadmin updateTopic",
                "REGISTER_TOPIC_IN_NAMESRV=217 UPDATE_AND_CREATE_STATIC_TOPIC=513");
        add(
                "use raftmq topic list",
                "GET_TOPIC_CONFIG_LIST=22 GET_TOPIC_NAME_LIST=23 GET_UNIT_TOPIC_LIST=311 "
                        + "GET_HAS_UNIT_SUB_TOPIC_LIST=312 GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST=313");
        add("use raftmq topic describe", "QUERY_BROKER_OFFSET=13 QUERY_CONSUME_QUEUE=321");
        add(
                "set retention with raftmq topic alter",
                "TRIGGER_DELETE_FILES=27 CLEAN_EXPIRED_CONSUMEQUEUE=306 DELETE_EXPIRED_COMMITLOG=329");
        add("use raftmq topic delete", "CLEAN_UNUSED_TOPIC=316");
        add(
                "use raftmq config set or raftmq cluster alter, or change the node's settings and restart it",
                "UPDATE_NAMESRV_CONFIG=318 UPDATE_CONTROLLER_CONFIG=1009");
        add(
                "use raftmq cluster describe",
                "GET_NAMESRV_CONFIG=319 GET_BROKER_MEMBER_GROUP=901 CONTROLLER_GET_METADATA_INFO=1005 "
                        + "GET_CONTROLLER_CONFIG=1010 GET_BROKER_LIVE_INFO_REQUEST=1016");
        add(
                "use raftmq cluster partitions",
                "GET_BROKER_HA_STATUS=907 CONTROLLER_GET_REPLICA_INFO=1004 CONTROLLER_GET_SYNC_STATE_DATA=1006 "
                        + "GET_BROKER_EPOCH_CACHE=1007 GET_SYNC_STATE_DATA_REQUEST=1017");
        add("use raftmq leader transfer", "CONTROLLER_ELECT_MASTER=1002");
        add(
                "to restart a node, just stop it: it serves its clients until they have moved. To stop the sends to a topic, use mqadmin updateTopicPerm -c",
                "WIPE_WRITE_PERM_OF_BROKER=205");
        add(
                "a restarted node takes sends again by itself. To end a drain, use raftmq node drain --undo",
                "ADD_WRITE_PERM_OF_BROKER=327");
        add("use raftmq node remove", "UNREGISTER_BROKER=104 REMOVE_BROKER=903 CLEAN_BROKER_DATA=1011");
        add("add a node with raftmq server", "REGISTER_BROKER=103 ADD_BROKER=902 CONTROLLER_REGISTER_BROKER=1003");
        add("use raftmq partition move", "CONTROLLER_ALTER_SYNC_STATE_SET=1001");
        add(
                "use raftmq group describe",
                "GET_ALL_CONSUMER_OFFSET=43 INVOKE_BROKER_TO_GET_CONSUMER_STATUS=223 QUERY_CORRECTION_OFFSET=308");
        add(
                "use raftmq group reset-offset",
                "RESET_CONSUMER_OFFSET_IN_CONSUMER=211 RESET_CONSUMER_OFFSET_IN_BROKER=212");
        add("use raftmq group clone, or mqadmin cloneGroupOffset", "CLONE_GROUP_OFFSET=314");
        add("use raftmq message trace", "WHO_CONSUME_THE_MESSAGE=214");
        add("use raftmq message get", "PEEK_MESSAGE=200052");
        add("use raftmq timer list", "GET_ALL_DELAY_OFFSET=45 GET_TIMER_CHECK_POINT=60 GET_TIMER_METRICS=61");
        add("use raftmq transaction list and raftmq transaction resolve", "RESUME_CHECK_HALF_MESSAGE=323");
        add("use raftmq quota set", "UPDATE_COLD_DATA_FLOW_CTR_CONFIG=2001 REMOVE_COLD_DATA_FLOW_CTR_CONFIG=2002");
        add("use raftmq quota list", "GET_COLD_DATA_FLOW_CTR_INFO=2003");
        add("use raftmq user create", "UPDATE_AND_CREATE_ACL_CONFIG=50");
        add("use raftmq user alter", "UPDATE_AND_GET_GROUP_FORBIDDEN=353");
        add("use raftmq user delete", "DELETE_ACL_CONFIG=51");
        add("use raftmq user list", "GET_BROKER_CLUSTER_ACL_INFO=52 GET_BROKER_CLUSTER_ACL_CONFIG=54");
        add("wait for messages with a POP request that has a pollTime", "NOTIFICATION=200054 POLLING_INFO=200055");
        add("use mqadmin setConsumeMode", "POP_ROLLBACK=200056");
        add(
                "only a broker sends it, to a client",
                "CHECK_TRANSACTION_STATE=39 NOTIFY_CONSUMER_IDS_CHANGED=40 RESET_CONSUMER_CLIENT_OFFSET=220 "
                        + "GET_CONSUMER_STATUS_FROM_CLIENT=221 PUSH_REPLY_MESSAGE_TO_CLIENT=326 NOTIFY_UNSUBSCRIBE_LITE=200073");
        add(
                "no raftmq command corresponds to it",
                "GET_CLIENT_CONFIG=47 UPDATE_GLOBAL_WHITE_ADDRS_CONFIG=53 SUSPEND_CONSUMER=209 RESUME_CONSUMER=210 "
                        + "ADJUST_CONSUMER_THREAD_POOL=213 GET_KVLIST_BY_NAMESPACE=219 REGISTER_FILTER_SERVER=301 "
                        + "REGISTER_MESSAGE_FILTER_CLASS=302 QUERY_DATA_VERSION=322 CHECK_ROCKSDB_CQ_WRITE_PROGRESS=354 "
                        + "EXPORT_ROCKSDB_CONFIG_TO_JSON=355 BROKER_HEARTBEAT=904 NOTIFY_MIN_BROKER_ID_CHANGE=905 "
                        + "EXCHANGE_BROKER_HA_INFO=906 RESET_MASTER_FLUSH_OFFSET=908 NOTIFY_BROKER_ROLE_CHANGED=1008 "
                        + "CONTROLLER_GET_NEXT_BROKER_ID=1012 CONTROLLER_APPLY_BROKER_ID=1013 BROKER_CLOSE_CHANNEL_REQUEST=1014 "
                        + "CHECK_NOT_ACTIVE_BROKER_REQUEST=1015 RAFT_BROKER_HEART_BEAT_EVENT_REQUEST=1018 "
                        + "SET_COMMITLOG_READ_MODE=2004 SWITCH_TIMER_ENGINE=5001 POP_LITE_MESSAGE=200070 "
                        + "LITE_SUBSCRIPTION_CTL=200071 ACK_LITE_MESSAGE=200072 GET_BROKER_LITE_INFO=200074 "
                        + "GET_PARENT_TOPIC_INFO=200075 GET_LITE_TOPIC_INFO=200076 GET_LITE_CLIENT_INFO=200077 "
                        + "GET_LITE_GROUP_INFO=200078 TRIGGER_LITE_DISPATCH=200079");
    }

    private UnsupportedRequests() {}

    /** @param requests NAME=CODE, separated by spaces */
    private static void add(String advice, String requests) {
        for (String request : requests.split(" ", -1)) {
            String[] parts = request.split("=", 2);
            REMARKS.put(
                    Integer.valueOf(parts[1]),
                    "RaftMQ does not support " + parts[0] + " (request code " + parts[1] + "): " + advice);
        }
    }

    /** Call it last: a code that has a handler keeps it. */
    public static void register(CommandTable table) {
        REMARKS.forEach((code, remark) -> {
            if (!table.codes().contains(code)) {
                table.register(code, exchange -> {
                    throw new RefusedException(ResponseCode.NOT_SUPPORTED, remark);
                });
            }
        });
    }
}
