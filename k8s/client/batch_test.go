package client

import (
	"reflect"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
)

func TestBatchJobHasTheNamesOfKubernetes(t *testing.T) {
	for ours, theirs := range map[string]string{
		controllerUIDLabel:        batchv1.ControllerUidLabel,
		completionIndexAnnotation: batchv1.JobCompletionIndexAnnotation,
		conditionComplete:         string(batchv1.JobComplete),
		conditionFailed:           string(batchv1.JobFailed),
		conditionFailureTarget:    string(batchv1.JobFailureTarget),
		reasonDeadlineExceeded:    batchv1.JobReasonDeadlineExceeded,
	} {
		if ours != theirs {
			t.Errorf("%q should be %q", ours, theirs)
		}
	}
	for ours, theirs := range map[reflect.Type]reflect.Type{
		reflect.TypeFor[batchJobSpec]():      reflect.TypeFor[batchv1.JobSpec](),
		reflect.TypeFor[batchJobStatus]():    reflect.TypeFor[batchv1.JobStatus](),
		reflect.TypeFor[batchJobCondition](): reflect.TypeFor[batchv1.JobCondition](),
	} {
		for field := range ours.Fields() {
			original, _ := theirs.FieldByName(field.Name)
			key, _, _ := strings.Cut(original.Tag.Get("json"), ",")
			if field.Tag.Get("json") != key {
				t.Errorf("%s.%s should have the key %q", ours, field.Name, key)
			}
		}
	}
}

func TestBatchJobAcceptsEveryFieldOfASpec(t *testing.T) {
	for field := range reflect.TypeFor[batchv1.JobSpec]().Fields() {
		if _, found := reflect.TypeFor[batchJobSpec]().FieldByName(field.Name); !found {
			t.Errorf("batchJobSpec lacks %s", field.Name)
		}
	}
}
