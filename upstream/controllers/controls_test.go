package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"

	"seatrial/upstream/replay"
)

const touch = `{"metadata":{"annotations":{"touched":"yes"}}}`

// A controller that is set up wrongly asks for nothing, too. So where a finding is that a request never comes, one more
// change of an object, half an hour after the transcript, must bring it.
func TestOneMoreChangeBringsTheMissingRequest(t *testing.T) {
	for _, control := range []struct {
		transcript             string
		run                    replay.Run
		object, patch, request string
	}{
		{"job-pod-first-seen-terminating", runJob, "jobs default/once", touch, "create pods"},
		{"job-pod-never-seen", runJob, "jobs default/once", touch, "create pods"},
		{"replicaset-pod-never-seen", runReplicaSet, "replicasets default/web", touch, "create pods"},
		{"daemonset-pod-never-seen", runDaemonSet, "daemonsets default/log", touch, "create pods"},
		{"daemonset-surge-behind-a-clock", runDaemonSet, "daemonsets default/agent", touch, "delete pods"},
		{"endpointslice-deleted-under-a-new-leader", runEndpointSlice, "services default/web", touch, "create endpointslices"},
		{"deployment-adopted-set-never-seen", runDeployment, "deployments default/web", touch, "create replicasets"},
		{"replicaset-adopted-pod-never-seen", runReplicaSet, "replicasets default/web", touch, "create pods"},
		{"replicaset-terminating-pod-orphaned", runReplicaSet, "replicasets default/web", touch, "update replicasets"},
		{"daemonset-terminating-pod-orphaned", runDaemonSet, "daemonsets default/log", touch, "create pods"},
		{"daemonset-node-deleted", runDaemonSet, "daemonsets default/agent", touch, "delete pods"},
		{"statefulset-claim-orphaned", runStatefulSet, "statefulsets default/db", touch, "update persistentvolumeclaims"},
		{"job-deleted-before-a-failed-patch", runJob, "pods default/import-0-jwn67", touch, "patch pods"},
		{"job-unselected-pod", runJob, "pods default/import-f7s79", `{"metadata":{"ownerReferences":null}}`, "patch pods"},
		{"root-ca-certificate-publisher-late-list", runRootCAPublisher, "namespaces team", touch, "create configmaps"},
		{"root-ca-certificate-publisher-changed", runRootCAPublisher, "namespaces team", touch, "update configmaps"},
		{"cronjob-interval-with-a-deadline", runCronJob, "cronjobs default/report", `{"spec":{"startingDeadlineSeconds":null}}`, "create jobs"},
		{"garbage-collector-owner-replaced", runGarbageCollector, "secrets default/dependent",
			`{"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"ConfigMap","name":"owner","uid":"unknown"}]}}`, "get configmaps"},
	} {
		t.Run(control.transcript, func(t *testing.T) {
			transcript, err := replay.Read("../transcripts/" + control.transcript + ".jsonl")
			if err != nil {
				t.Fatal(err)
			}
			if !asksAfterAChange(t, transcript, control.run, control.object, control.patch, control.request) {
				t.Errorf("the controller does not ask %q", control.request)
			}
		})
	}
}

// asksAfterAChange shows one more version of an object, half an hour after the transcript.
func asksAfterAChange(t *testing.T, transcript replay.Transcript, run replay.Run, object, patch, request string) bool {
	changed := replay.Change{Of: object, Now: transcript.Last(object)}
	for _, patch := range []string{patch, `{"metadata":{"resourceVersion":"1000"}}`} {
		var err error
		if changed.Now, err = jsonpatch.MergePatch(changed.Now, []byte(patch)); err != nil {
			t.Fatal(err)
		}
	}
	at := transcript.EndsAt + (30 * time.Minute).Microseconds()
	transcript.Steps = append(slices.Clone(transcript.Steps), replay.Step{At: at, Shows: &changed})
	return slices.ContainsFunc(replay.Follow(t, transcript, run), func(asked replay.Asked) bool {
		return asked.At >= at && strings.HasPrefix(asked.Request, request)
	})
}
