import { isObject } from "../../../../models/kernel/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { parseApiVersion } from "../../../../models/machinery/resources.ts";
import { finding, isBuiltIn, type Rule } from "./context.ts";

/** The kinds for which well-known operators create pods, by API group. */
const WITH_PODS: Readonly<Record<string, string>> = {
  "acid.zalan.do": "postgresql",
  "actions.github.com": "AutoscalingRunnerSet",
  "agent.k8s.elastic.co": "Agent",
  "apm.k8s.elastic.co": "ApmServer",
  "apps.kruise.io": "CloneSet StatefulSet DaemonSet",
  "apps.openshift.io": "DeploymentConfig",
  "argoproj.io": "Rollout ArgoCD Workflow CronWorkflow EventBus EventSource Sensor",
  "batch.volcano.sh": "Job",
  "beat.k8s.elastic.co": "Beat",
  "ceph.rook.io": "CephCluster CephFilesystem CephObjectStore CephNFS",
  "clickhouse.altinity.com": "ClickHouseInstallation",
  "crdb.cockroachlabs.com": "CrdbCluster",
  "databases.spotahome.com": "RedisFailover",
  "dragonflydb.io": "Dragonfly",
  "elasticsearch.k8s.elastic.co": "Elasticsearch",
  "flink.apache.org": "FlinkDeployment",
  "grafana.integreatly.org": "Grafana",
  "helm.cattle.io": "HelmChart",
  "helm.toolkit.fluxcd.io": "HelmRelease",
  "jaegertracing.io": "Jaeger",
  "k8s.keycloak.org": "Keycloak",
  "k8s.mariadb.com": "MariaDB MaxScale",
  "kafka.strimzi.io": "Kafka KafkaNodePool KafkaConnect KafkaBridge KafkaMirrorMaker2",
  "keda.sh": "ScaledJob",
  "kibana.k8s.elastic.co": "Kibana",
  "kubevirt.io": "VirtualMachine VirtualMachineInstance",
  "minio.min.io": "Tenant",
  "mongodbcommunity.mongodb.com": "MongoDBCommunity",
  "monitoring.coreos.com": "Prometheus PrometheusAgent Alertmanager ThanosRuler",
  "mysql.oracle.com": "InnoDBCluster",
  "opensearch.opster.io": "OpenSearchCluster",
  "opentelemetry.io": "OpenTelemetryCollector",
  "operator.victoriametrics.com": "VMSingle VMCluster VMAgent VMAlert VMAlertmanager VMAuth",
  "pgv2.percona.com": "PerconaPGCluster",
  "postgres-operator.crunchydata.com": "PostgresCluster",
  "postgresql.cnpg.io": "Cluster Pooler",
  "psmdb.percona.com": "PerconaServerMongoDB",
  "pxc.percona.com": "PerconaXtraDBCluster",
  "rabbitmq.com": "RabbitmqCluster",
  "ray.io": "RayCluster RayJob RayService",
  "redis.redis.opstreelabs.in": "Redis RedisCluster RedisReplication RedisSentinel",
  "serving.knative.dev": "Service",
  "serving.kserve.io": "InferenceService",
  "sparkoperator.k8s.io": "SparkApplication ScheduledSparkApplication",
};

type Fields = Readonly<Record<string, unknown>>;

function specOf(object: KubeObject): Fields {
  const { spec } = object as { readonly spec?: unknown };
  return isObject(spec) ? spec : {};
}

/** Whether an object that is not simulated has pods in a real cluster. Unknown kinds are judged by their fields. */
export function hasPods(object: KubeObject): boolean {
  if (isBuiltIn(object)) return object.kind === "ReplicationController";
  const kinds = WITH_PODS[parseApiVersion(object.apiVersion).group];
  if (kinds !== undefined) return kinds.split(" ").includes(object.kind);
  if (DESCRIBES_OTHERS.test(object.kind)) return false;
  const spec = specOf(object);
  return (
    spec["image"] !== undefined ||
    hasPart(spec, 2, (part) => typeof (part["replicas"] ?? part["instances"]) === "number") ||
    hasPart(spec, 5, (part) => Array.isArray(part["containers"]))
  );
}

/**
 * Matches kinds that have no pods themselves, although they name images and containers for the pods of other objects.
 */
const DESCRIBES_OTHERS = /(Template|Class|Policy|Parameters)$|^Image(Repository|Cache)?$/;

function hasPart(value: unknown, depth: number, isIt: (part: Fields) => boolean): boolean {
  return (
    isObject(value) &&
    (isIt(value) || (depth > 0 && Object.values(value).some((part) => hasPart(part, depth - 1, isIt))))
  );
}

/**
 * Reports a CloudNativePG Cluster with one instance, which blocks drains. CloudNativePG protects the primary with a
 * PodDisruptionBudget, and can move that role before a drain only if there is a replica (its
 * docs/src/kubernetes_upgrade.md).
 */
export const loneDatabases: Rule = ({ objects }) =>
  objects.flatMap((object) => {
    if (!object.apiVersion.startsWith("postgresql.cnpg.io/") || object.kind !== "Cluster") return [];
    const { instances = 1, enablePDB } = specOf(object);
    if (instances !== 1 || enablePDB === false) return [];
    return finding(object, "no-drain", "warning", {
      field: "spec.instances",
      text: "has one instance, and its operator lets nobody evict it: no drain of its node ever ends",
      fix: "run two instances or more, or set spec.enablePDB: false",
    });
  });
