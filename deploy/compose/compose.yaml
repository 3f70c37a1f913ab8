# Three members on one host, at 127.0.0.1:2379, 127.0.0.1:22379 and 127.0.0.1:32379.
#
#   ETCD_ROOT_PASSWORD=secret docker compose up --detach --wait
name: quoin

x-member: &member
  image: ${QUOIN_IMAGE:-localhost/quoin:0.10.0}
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 1g
  stop_grace_period: 30s
  # The members must find each other on the network "peers", although their names also exist on the default one.
  extra_hosts: ["a:192.0.2.2", "b:192.0.2.3", "c:192.0.2.4"]
  healthcheck:
    test:
      - CMD
      - /usr/lib/quoin/node/bin/node
      - -e
      - "http.get('http://127.0.0.1:2381/readyz', (response) => process.exit(response.statusCode === 200 ? 0 : 1))"
    interval: 10s
    start_period: 1m

x-environment: &environment
  ETCD_ROOT_PASSWORD: ${ETCD_ROOT_PASSWORD:?set ETCD_ROOT_PASSWORD to the password for root}
  ETCD_AUTOPILOT: "true"
  ETCD_AUTO_COMPACTION_RETENTION: 24h
  ETCD_DATA_DIR: /var/lib/quoin/data
  ETCD_INITIAL_CLUSTER: a=http://a:2380,b=http://b:2380,c=http://c:2380
  # Once the cluster runs, set this to "existing", so that members without their volumes never start an empty cluster.
  ETCD_INITIAL_CLUSTER_STATE: ${ETCD_INITIAL_CLUSTER_STATE:-new}
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_METRICS_URLS: http://0.0.0.0:2381

services:
  a:
    <<: *member
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["data-a:/var/lib/quoin"]
    networks:
      default: {}
      peers: { ipv4_address: 192.0.2.2 }
    environment:
      <<: *environment
      ETCD_NAME: a
      ETCD_ADVERTISE_CLIENT_URLS: http://a:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://a:2380
      ETCD_LISTEN_PEER_URLS: http://192.0.2.2:2380
  b:
    <<: *member
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["data-b:/var/lib/quoin"]
    networks:
      default: {}
      peers: { ipv4_address: 192.0.2.3 }
    environment:
      <<: *environment
      ETCD_NAME: b
      ETCD_ADVERTISE_CLIENT_URLS: http://b:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://b:2380
      ETCD_LISTEN_PEER_URLS: http://192.0.2.3:2380
  c:
    <<: *member
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["data-c:/var/lib/quoin"]
    networks:
      default: {}
      peers: { ipv4_address: 192.0.2.4 }
    environment:
      <<: *environment
      ETCD_NAME: c
      ETCD_ADVERTISE_CLIENT_URLS: http://c:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://c:2380
      ETCD_LISTEN_PEER_URLS: http://192.0.2.4:2380

networks:
  # The peer port asks for no password, so only the members may join this network. Its addresses are reserved, and routed nowhere.
  peers:
    internal: true
    ipam:
      config: [{ subnet: 192.0.2.0/28 }]
    driver_opts:
      # The host gets no address on it either.
      com.docker.network.bridge.inhibit_ipv4: "true"

# Compose would take a name of one letter for a Windows drive.
volumes:
  data-a:
  data-b:
  data-c:
