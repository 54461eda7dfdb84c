import type { Container, Probe } from "../../../../../models/machinery/kinds/index.ts";

/** Built-in knowledge about a well-known program, such as etcd or Postgres. */
interface KnownProgram {
  /** The time that the program usually needs to start answering, when it has little data. */
  readonly startSeconds?: number;
  /** Set if the program stores data, so that each pod has its own data unless the pods replicate it. */
  readonly keepsData?: true;
  /** Set for a message broker. Most of its clients answer requests without it. */
  readonly isBroker?: true;
  /**
   * Whether the program's members form a quorum: `true` if they always do, or a pattern for the setting that makes them
   * do so.
   */
  readonly votes?: true | RegExp;
}

const data = { keepsData: true } as const;
const broker = { ...data, isBroker: true } as const;

/** The well-known programs, by the last part of their image name. */
const PROGRAMS: readonly (readonly [names: string, KnownProgram])[] = [
  ["etcd|rqlite|typesense|pd|clickhouse-keeper|dgraph", { ...data, votes: true }],
  ["zookeeper|cp-zookeeper|cockroach|cockroachdb|yugabyte", { ...data, startSeconds: 10, votes: true }],
  ["redpanda", { ...broker, startSeconds: 10, votes: true }],
  ["mariadb-galera|percona-xtradb-cluster", { ...data, startSeconds: 20, votes: true }],
  ["consul|consul-enterprise|nomad", { ...data, votes: /bootstrap[-_]expect/i }],
  ["vault|vault-enterprise|openbao", { ...data, votes: /storage\s+"raft"/ }],
  ["nats|nats-server", { ...broker, votes: /jetstream|(^|\s)--?js\b/i }],
  ["minio", { ...data, votes: /\{\d+\.\.\.\d+\}|DISTRIBUTED_NODES=\S/ }],
  ["redis-sentinel|valkey-sentinel", { votes: true }],
  ["redis|valkey|keydb|redis-stack|redis-stack-server|dragonfly", data],
  [
    "mongo|mongodb|mongodb-community-server",
    { ...data, startSeconds: 10, votes: /replSet|REPLICA_SET_(NAME|MODE)=\S/ },
  ],
  ["kafka|cp-kafka|cp-server", { ...broker, startSeconds: 20, votes: /process[._]roles\s*=[\w, "]*controller/i }],
  [
    "elasticsearch|elasticsearch-oss|opensearch",
    { ...data, startSeconds: 30, votes: /node[._]roles\s*[=:][^\n]*(master|cluster_manager)|node[._]master=true/i },
  ],
  ["rabbitmq", { ...broker, startSeconds: 15, votes: /pause_minority|default_queue_type\s*=\s*quorum/ }],
  ["postgres|postgresql|postgis|timescaledb|timescaledb-ha|pgvector|harbor-db", { ...data, startSeconds: 5 }],
  ["mysql|mysql-server|mariadb|percona-server|clickhouse|clickhouse-server", { ...data, startSeconds: 10 }],
  ["cassandra|scylla", { ...data, startSeconds: 60 }],
  ["neo4j|solr", { ...data, startSeconds: 20 }],
  ["activemq|activemq-artemis", { ...broker, startSeconds: 20 }],
  ["influxdb|couchdb|prometheus|victoria-metrics|meilisearch|qdrant|redis-photon|all-in-one", data],
  ["jenkins|nexus3|sonarqube|artifactory-oss|artifactory-pro|nifi", { ...data, startSeconds: 60 }],
  ["gitlab-ce|gitlab-ee|jira-software|confluence|bitbucket", { ...data, startSeconds: 120 }],
  ["keycloak|logstash|kibana|opensearch-dashboards|metabase|trino|wildfly", { startSeconds: 30 }],
  ["tomcat|tomee|jetty|openjdk|eclipse-temurin|amazoncorretto", { startSeconds: 15 }],
];

const BY_NAME = new Map(PROGRAMS.flatMap(([names, program]) => names.split("|").map((name) => [name, program])));

/** Returns the last part of a container's image name: `postgres` for `docker.io/library/postgres:17`. */
export function imageNameOf(container: Container): string {
  return imageRepositoryOf(container).split("/").at(-1)!;
}

/** Returns a container's image without its tag and digest. */
export function imageRepositoryOf({ image = "" }: Container): string {
  return image.replace(/@.*/, "").replace(/:[^/]*$/, "");
}

export function knownProgramOf(container: Container): KnownProgram {
  return BY_NAME.get(imageNameOf(container)) ?? {};
}

/** The health checks that pass only while a member reaches the others, by the name of the image. */
const CLUSTER_CHECKS: readonly (readonly [image: RegExp, check: RegExp])[] = [
  [/^cockroach(db)?$/, /ready=1/],
  [/^etcd$/, /endpoint health|^\/readyz$|^\/health\b(?!.*serializable=true)/],
  [/^(elasticsearch(-oss)?|opensearch)$/, /_cluster\/health(?!.*local=true)/],
  [/^consul(-enterprise)?$/, /status\/leader/],
  [/^(cp-)?zookeeper$/, /zkServer\.sh status/],
  [/^minio$/, /health\/cluster/],
  [/^rabbitmq$/, /check_running|check_port_connectivity|node_health_check|api\/health|^(amqp|5672)$/],
];

export function checksOtherMembers(container: Container, { httpGet, exec, tcpSocket }: Probe = {}): boolean {
  const text = httpGet?.path ?? exec?.command?.join(" ") ?? String(tcpSocket?.port ?? "");
  return CLUSTER_CHECKS.some(([image, check]) => image.test(imageNameOf(container)) && check.test(text));
}

/** The programs that collect metrics or logs from others, by the last part of their image name. */
const SCRAPERS =
  /^(prometheus|vmagent|alloy|telegraf|(file|metric|heart)beat|opentelemetry-collector.*|.*[-_]exporter)$/;
/** The programs that store or show metrics, logs and traces. */
const MONITORING =
  /^(grafana(-oss|-enterprise)?|thanos|(grafana-)?(mimir|loki|tempo)|cortex|all-in-one|pyroscope|kibana|opensearch-dashboards|victoria-(metrics|logs)|vm(alert|select|insert))$/;

export function isScraper(container: Container): boolean {
  return SCRAPERS.test(imageNameOf(container));
}

export function isMonitoring(container: Container): boolean {
  return isScraper(container) || MONITORING.test(imageNameOf(container));
}

/** The usual ports of NATS, AMQP and Kafka. */
export const BROKER_PORTS: readonly number[] = [4222, 5672, 9092];
/** The usual ports of databases and message brokers. */
export const STORE_PORTS: readonly number[] = [
  1433, 2181, 2379, 3306, 5432, 6379, 9042, 9200, 26_257, 26_379, 27_017,
].concat(BROKER_PORTS);
