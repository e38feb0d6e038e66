package yamltree

// RestoreWords undoes what a library for YAML 1.1, such as PyYAML, does to a scenario that it reads
// and writes again: the key "on" of a rule becomes true, and the recording level "off" false.
func RestoreWords(root *Node) {
	if level := root.Present("record").Present("level"); level != nil && level.Text == "false" {
		level.Text, level.MadeUp = "off", true
	}
	templates := root.Present("templates")
	if templates == nil {
		return
	}
	for _, template := range templates.Entries {
		rules := template.Value.Present("rules")
		if rules == nil {
			continue
		}
		for _, rule := range rules.Items {
			if trigger := rule.Get("true"); trigger != nil && rule.Get("on") == nil {
				trigger.Key = "on"
			}
		}
	}
}
