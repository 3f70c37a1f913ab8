# The names and defaults of Bitnami's etcd chart, for upgrading one of its releases. Pass this file before your own values.
nameOverride: etcd
replicaCount: 1
initialClusterToken: etcd-cluster-k8s
autoCompactionMode: ""
autoCompactionRetention: ""
auth:
  token:
    type: jwt
  client:
    certFilename: cert.pem
    certKeyFilename: key.pem
  peer:
    secureTransport: false
    enableAuthentication: false
    certFilename: cert.pem
    certKeyFilename: key.pem
