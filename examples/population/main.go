// Command population is a study to copy: an epidemic among the people of a table, who meet at home,
// at work or school, and in their town. Its numbers describe no real disease.
package main

import "github.com/simnode/simnode/cli"

func main() { cli.Main(model()) }
