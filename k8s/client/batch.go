package client

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// This file declares what the client needs of the API batch/v1. Importing k8s.io/api/batch/v1 would
// add a megabyte to the program. A batchJob lacks fields, so it must never be sent to the server.

const (
	controllerUIDLabel        = "batch.kubernetes.io/controller-uid"
	completionIndexAnnotation = "batch.kubernetes.io/job-completion-index"

	conditionComplete      = "Complete"
	conditionFailed        = "Failed"
	conditionFailureTarget = "FailureTarget"
	reasonDeadlineExceeded = "DeadlineExceeded"
)

type batchJobList struct {
	Items []batchJob `json:"items"`
}

type batchJob struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              batchJobSpec   `json:"spec"`
	Status            batchJobStatus `json:"status"`
}

// batchJobSpec has every field of a Job's spec, because identify rejects unknown fields.
type batchJobSpec struct {
	Template                corev1.PodTemplateSpec `json:"template"`
	Parallelism             *int32                 `json:"parallelism"`
	Completions             *int32                 `json:"completions"`
	CompletionMode          string                 `json:"completionMode"`
	Suspend                 *bool                  `json:"suspend"`
	ActiveDeadlineSeconds   *int64                 `json:"activeDeadlineSeconds"`
	TTLSecondsAfterFinished *int32                 `json:"ttlSecondsAfterFinished"`
	BackoffLimitPerIndex    *int32                 `json:"backoffLimitPerIndex"`
	MaxFailedIndexes        *int32                 `json:"maxFailedIndexes"`
	PodReplacementPolicy    string                 `json:"podReplacementPolicy"`
	PodFailurePolicy        any                    `json:"podFailurePolicy"`
	SuccessPolicy           any                    `json:"successPolicy"`
	BackoffLimit            any                    `json:"backoffLimit"`
	Selector                any                    `json:"selector"`
	ManualSelector          any                    `json:"manualSelector"`
	ManagedBy               any                    `json:"managedBy"`
	Scheduling              any                    `json:"scheduling"`
}

type batchJobStatus struct {
	Conditions    []batchJobCondition `json:"conditions"`
	Active        int32               `json:"active"`
	Succeeded     int32               `json:"succeeded"`
	Ready         *int32              `json:"ready"`
	Terminating   *int32              `json:"terminating"`
	FailedIndexes *string             `json:"failedIndexes"`
}

type batchJobCondition struct {
	Type    string                 `json:"type"`
	Status  corev1.ConditionStatus `json:"status"`
	Reason  string                 `json:"reason"`
	Message string                 `json:"message"`
}
