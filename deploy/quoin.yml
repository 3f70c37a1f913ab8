# A sample configuration for the member "a" of three, with TLS, authentication, the autopilot, compaction and a backup.
# Use it with `quoin --config-file FILE`, or with ETCD_CONFIG_FILE=FILE in /etc/default/quoin. Other flags and
# environment variables are then ignored, except ETCD_ROOT_PASSWORD and ETCD_ROOT_PASSWORD_FILE.
# Each key is a flag of `quoin --help`. As in etcd, a flag of the type duration takes nanoseconds here. The durations of
# the backup may also have a unit.
# It is for your own CA, which guides/tls.md in the manual creates. "quoin init" writes a shorter file that needs none.

# These differ on each host. The certificate must name the advertised addresses.
name: a
listen-client-urls: https://10.0.0.1:2379
advertise-client-urls: https://10.0.0.1:2379
listen-peer-urls: https://10.0.0.1:2380
initial-advertise-peer-urls: https://10.0.0.1:2380
# Metrics and health checks. They need no authentication, so keep this port on a private network.
listen-metrics-urls: http://10.0.0.1:2381

data-dir: /var/lib/quoin

# The desired members. The autopilot replaces one that has lost its disk.
autopilot: true
initial-cluster: a=https://10.0.0.1:2380,b=https://10.0.0.2:2380,c=https://10.0.0.3:2380
# Give each cluster its own token.
initial-cluster-token: production
# Change this to "existing" once the cluster runs, so that hosts that boot without their data never start an empty one.
initial-cluster-state: new

# Clients verify the member, and authenticate with a password. With a trusted-ca-file here, each client would need a certificate.
client-transport-security:
  cert-file: /etc/quoin/member.crt
  key-file: /etc/quoin/member.key
# Turns authentication on before the first client is served.
root-password-file: /etc/quoin/root-password

# Anyone with a certificate from this CA can read and change all data, so it must sign only the members' certificates.
peer-transport-security:
  cert-file: /etc/quoin/member.crt
  key-file: /etc/quoin/member.key
  trusted-ca-file: /etc/quoin/ca.crt
  client-cert-auth: true

# Without compaction, old revisions fill the quota.
auto-compaction-retention: 24h
# 2 GiB. A full store needs a disk of up to 4.5 times the quota, plus 1 GB.
quota-backend-bytes: 2147483648

# A bucket, with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment, or a directory that all members share.
backup-url: s3://backups/quoin
# Keep a copy of the key elsewhere. The backup cannot be read without it.
backup-key-file: /etc/quoin/backup.key
backup-verify-interval: 24h
