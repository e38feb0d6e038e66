package setting

import (
	"fmt"
	"strconv"

	"github.com/simnode/simnode/internal/base/stretch"
)

// ParseStretch returns the largest factor that a value of the setting Stretch allows.
func ParseStretch(text string) (int, error) {
	switch text {
	case "", "auto":
		return stretch.Most, nil
	case "off":
		return 1, nil
	}
	most, err := strconv.Atoi(text)
	if err != nil || most < 1 || most > stretch.Most {
		return 1, fmt.Errorf("stretch %.40q: use auto, off, or a largest factor from 1 to %d", text, stretch.Most)
	}
	return most, nil
}
