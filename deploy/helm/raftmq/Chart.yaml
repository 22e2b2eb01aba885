apiVersion: v2
name: raftmq
description: A RaftMQ cluster. See docs/operations/kubernetes.md.
type: application
version: 0.5.0-SNAPSHOT
appVersion: "0.5.0-SNAPSHOT"
# Pod ordinals that start at 1, and the label with a pod's ordinal.
kubeVersion: ">=1.28.0-0"
