//go:build linux

package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// usage holds cumulative counters. CPU time is in seconds, and includes the children of servers.
type usage struct{ serverCPU, callerCPU, diskBytes, flushes float64 }

func (s *system) usage() (u usage) {
	const parentPID, userTicks, systemTicks, reapedUser, reapedSystem = 1, 11, 12, 13, 14 // after the name
	ours := map[int]bool{}
	for _, cmd := range s.servers {
		ours[cmd.Process.Pid] = true
	}
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range files {
		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		switch f := numbersAfter(file, ")"); {
		case pid == os.Getpid():
			u.callerCPU = (f[userTicks] + f[systemTicks]) / 100
		case ours[pid] || ours[int(f[parentPID])]:
			u.serverCPU += (f[userTicks] + f[systemTicks] + f[reapedUser] + f[reapedSystem]) / 100
		}
	}
	// A process's own count of written bytes covers whole folios and can be far too high, so use the device's.
	const sectorsWritten, flushes = 6, 15
	var st unix.Stat_t
	if unix.Stat(s.dir, &st) == nil {
		f := numbersAfter(fmt.Sprintf("/sys/dev/block/%d:%d/stat", unix.Major(st.Dev), unix.Minor(st.Dev)), "")
		u.diskBytes, u.flushes = f[sectorsWritten]*512, f[flushes]
	}
	return u
}

// numbersAfter returns the fields of a file that follow a mark. Missing fields are 0.
func numbersAfter(file, mark string) (numbers [16]float64) {
	text, _ := os.ReadFile(file)
	_, rest, _ := strings.Cut(string(text), mark)
	fields := strings.Fields(rest)
	for i := range min(len(fields), len(numbers)) {
		numbers[i], _ = strconv.ParseFloat(fields[i], 64)
	}
	return numbers
}

// footprint describes the memory and the disk of the first server.
func (s *system) footprint() string {
	megabytes := func(field string) float64 {
		return numbersAfter(fmt.Sprintf("/proc/%d/status", s.servers[0].Process.Pid), field)[0] * 1024 / 1e6
	}
	var disk int64
	_ = filepath.Walk(s.dataDir(0), func(_ string, info fs.FileInfo, err error) error {
		if err == nil {
			disk += info.Sys().(*syscall.Stat_t).Blocks * 512
		}
		return nil
	})
	return fmt.Sprintf("first node: %.0f MB anonymous RSS (%.1f × the data), %.0f MB mapped, %.0f MB peak RSS, %d MB on disk",
		megabytes("RssAnon:"), megabytes("RssAnon:")*1e6/float64(s.entities*s.size), megabytes("RssFile:"), megabytes("VmHWM:"), disk/1e6)
}

// resetPeak makes the peak RSS in later footprints count from now.
func (s *system) resetPeak() error {
	return os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", s.servers[0].Process.Pid), []byte("5"), 0)
}
