package client

import (
	"cmp"
	"context"
	"errors"
	"os"
	account "os/user"

	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/usage"
)

// The owner of a study is a guard against accidents, not a permission. A Job gives its owner to its
// pods, which record it in the store, so that it outlasts the Job.

// User names the user as the owner of a study: by the login on this machine, and by the name on
// the cluster. Neither alone would do, since colleagues share a kubeconfig, or a login such as root.
func (c *Client) User(ctx context.Context) (study.Owner, error) {
	review := map[string]any{"apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview"}
	var answer struct {
		Status struct{ UserInfo struct{ Username string } }
	}
	request := c.rest.Post().AbsPath("/apis/authentication.k8s.io/v1/selfsubjectreviews")
	if err := c.do(ctx, request, review, &answer); errors.As(err, new(*UnreachableError)) {
		return "", err
	}
	login := localLogin()
	onCluster := cmp.Or(answer.Status.UserInfo.Username, c.kubeconfigUser)
	if login == "" || onCluster == "" || login == onCluster {
		return study.Owner(cmp.Or(onCluster, login)), ctx.Err()
	}
	return study.Owner(login + " as " + onCluster), ctx.Err()
}

func localLogin() string {
	if name := os.Getenv("USER"); name != "" {
		return name
	}
	if u, err := account.Current(); err == nil {
		return u.Username
	}
	return ""
}

// checkOwner refuses to replace a study of another owner, unless the order takes it over.
func checkOwner(order *study.Order, what string, owner study.Owner) error {
	if order.TakeOver || owner.Admits(order.User) {
		return nil
	}
	return usage.Errorf("%s belongs to %s, and you are %s, so it stays as it is: choose another "+
		"--name, or add --take-over if you mean to replace that study", what, owner, order.User)
}
