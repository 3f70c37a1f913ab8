apiVersion: v2
name: quoin
description: A distributed key-value store that can replace etcd, and manages its own members
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.27.0-0"
keywords: [etcd, key-value, raft]
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "false"
