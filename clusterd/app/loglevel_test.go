package app

import (
	"log/slog"
	"net/http"
	"testing"
)

func TestLogLevelChangesWithoutASetting(t *testing.T) {
	t.Parallel()
	node := start(t, inNewDir(t), environment{envToken: token})
	log := node.System().Log()
	for _, level := range []slog.Level{slog.LevelDebug, slog.LevelError, slog.LevelInfo} {
		request, err := http.NewRequest(http.MethodPost, "http://"+node.admin+"/loglevel?level="+level.String(), nil)
		check(t, err)
		request.Header.Set("Authorization", "Bearer "+token)
		_, err = bodyOf(http.DefaultClient.Do(request))
		check(t, err)
		if log.Enabled(t.Context(), level-1) {
			t.Errorf("the node logs below %v", level)
		}
		log.Log(t.Context(), level, "sample")
		node.log.await(t, level.String()+" msg=sample")
	}
}
