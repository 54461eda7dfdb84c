// An operator as kubebuilder lays it out. Nothing in it knows of the simulator.
// The variable BUG plants a bug: "crash" or "stale". READ_YOUR_WRITES turns on the client that waits for its cache.
package main

import (
	"flag"
	"os"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	builtin "k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	v1 "example.com/vaults/api/v1"
	"example.com/vaults/internal/controller"
)

var scheme = runtime.NewScheme()

func init() {
	must(builtin.AddToScheme(scheme))
	v1.AddToScheme(scheme)
}

func main() {
	leaderElect := flag.Bool("leader-elect", false, "Whether only the leader among several replicas reconciles.")
	probeAddress := flag.String("health-probe-bind-address", ":8081", "The address of /healthz and /readyz.")
	logging := zap.Options{Development: true}
	logging.BindFlags(flag.CommandLine)
	flag.Parse()
	ctrl.SetLogger(zap.New(zap.UseFlagOptions(&logging)))

	readsOwnWrites := os.Getenv("READ_YOUR_WRITES") != ""
	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Scheme:                 scheme,
		Client:                 client.Options{Cache: &client.CacheOptions{EnableReadYourWritesConsistency: &readsOwnWrites}},
		Metrics:                metrics.Options{BindAddress: "0"},
		HealthProbeBindAddress: *probeAddress,
		LeaderElection:         *leaderElect,
		LeaderElectionID:       "vaults.example.com",
	})
	must(err)
	reconciler := &controller.Reconciler{Client: manager.GetClient(), Fresh: manager.GetAPIReader(), Bug: os.Getenv("BUG")}
	must(ctrl.NewControllerManagedBy(manager).For(&v1.Vault{}).Owns(&corev1.Secret{}).Owns(&corev1.Pod{}).Complete(reconciler))
	must(ctrl.NewWebhookManagedBy(manager, &v1.Vault{}).WithDefaulter(controller.Defaulter{}).Complete())
	must(manager.AddHealthzCheck("ping", healthz.Ping))
	must(manager.AddReadyzCheck("ping", healthz.Ping))
	must(manager.Start(ctrl.SetupSignalHandler()))
}

func must(err error) {
	if err != nil {
		ctrl.Log.Error(err, "giving up")
		os.Exit(1)
	}
}
