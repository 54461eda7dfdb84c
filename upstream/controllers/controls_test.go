package controllers

import (
	"strings"
	"testing"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"

	"seatrial/upstream/replay"
)

// A controller that is set up wrongly asks for nothing, too. So where a finding is that a request never comes, one more
// change of an object, half an hour after the transcript, must bring it.
func TestOneMoreChangeBringsTheMissingRequest(t *testing.T) {
	const touch = `{"metadata":{"annotations":{"touched":"yes"}}}`
	for _, control := range []struct {
		transcript             string
		run                    replay.Run
		object, patch, request string
	}{
		{"job-pod-first-seen-terminating", runJob, "jobs default/once", touch, "create pods"},
		{"replicaset-pod-never-seen", runReplicaSet, "replicasets default/web", touch, "create pods"},
		{"daemonset-pod-never-seen", runDaemonSet, "daemonsets default/log", touch, "create pods"},
		{"daemonset-surge-behind-a-clock", runDaemonSet, "daemonsets default/agent", touch, "delete pods"},
		{"endpointslice-deleted-under-a-new-leader", runEndpointSlice, "services default/web", touch, "create endpointslices"},
		{"cronjob-interval-with-a-deadline", runCronJob, "cronjobs default/report", `{"spec":{"startingDeadlineSeconds":null}}`, "create jobs"},
		{"garbage-collector-owner-replaced", runGarbageCollector, "secrets default/dependent",
			`{"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"ConfigMap","name":"owner","uid":"unknown"}]}}`, "get configmaps"},
	} {
		t.Run(control.transcript, func(t *testing.T) {
			transcript, err := replay.Read("../transcripts/" + control.transcript + ".jsonl")
			if err != nil {
				t.Fatal(err)
			}
			changed := replay.Change{Of: control.object, Now: transcript.Last(control.object)}
			for _, patch := range []string{control.patch, `{"metadata":{"resourceVersion":"1000"}}`} {
				if changed.Now, err = jsonpatch.MergePatch(changed.Now, []byte(patch)); err != nil {
					t.Fatal(err)
				}
			}
			at := transcript.EndsAt + (30 * time.Minute).Microseconds()
			transcript.Steps = append(transcript.Steps, replay.Step{At: at, Shows: &changed})
			for _, asked := range replay.Follow(t, transcript, control.run) {
				if asked.At >= at && strings.HasPrefix(asked.Request, control.request) {
					return
				}
			}
			t.Errorf("the controller does not ask %q", control.request)
		})
	}
}
