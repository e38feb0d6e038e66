package crs

import (
	"testing"
)

// ESRI's form lacks the axes of the first two systems, and the sphere of the third. The values are
// those of PROJ.
func TestTheNameInAWKTSuppliesWhatESRICannotDescribe(t *testing.T) {
	for _, c := range []struct {
		code           int
		text           string
		x, y, lon, lat float64
	}{
		{8044, `
		PROJCS["Gusterberg_Grid_Ferro",GEOGCS["Gusterberg(Ferro)",DATUM["Gusterberg_(Ferro)",SPHEROID["Zach_1812",6376045.0,310.0]],
		PRIMEM["Ferro",-17.6666666666667],UNIT["Degree",0.0174532925199433]],
		PROJECTION["Cassini"],PARAMETER["False_Easting",0.0],PARAMETER["False_Northing",0.0],
		PARAMETER["Central_Meridian",31.8041805555556],PARAMETER["Scale_Factor",1.0],
		PARAMETER["Latitude_Of_Origin",48.0384638888889],UNIT["Meter",1.0]]`,
			-162841.0002, -62449.0793, 15, 49.5},
		{8045, `
		PROJCS["St_Stephen_Grid_Ferro",GEOGCS["St._Stephen(Ferro)",DATUM["St._Stephen_(Ferro)",SPHEROID["Zach_1812",6376045.0,310.0]],
		PRIMEM["Ferro",-17.6666666666667],UNIT["Degree",0.0174532925199433]],
		PROJECTION["Cassini"],PARAMETER["False_Easting",0.0],PARAMETER["False_Northing",0.0],
		PARAMETER["Central_Meridian",34.0409222222222],PARAMETER["Scale_Factor",1.0],
		PARAMETER["Latitude_Of_Origin",48.2087611111111],UNIT["Meter",1.0]]`,
			-166399.1290, -81176.5411, 17.5, 49.7},
		{9311, `
		PROJCS["NAD27_US_National_Atlas_Equal_Area",GEOGCS["GCS_North_American_1927",DATUM["D_North_American_1927",SPHEROID["Clarke_1866",6378206.4,294.978698213898]],
		PRIMEM["Greenwich",0.0],UNIT["Degree",0.0174532925199433]],
		PROJECTION["Lambert_Azimuthal_Equal_Area"],PARAMETER["Latitude of natural origin",45.0],
		PARAMETER["Longitude of natural origin",-100.0],PARAMETER["False easting",0.0],
		PARAMETER["False northing",0.0],UNIT["Meter",1.0]]`,
			1807736.4643, -895049.1871, -80, 35},
	} {
		for _, s := range []System{Parse([]byte(c.text)), Coded(c.code)} {
			lon, lat := s.geodesy.fromDegrees.inverse(c.x, c.y)
			if !(apart(lon, lat, c.lon, c.lat) < 0.001) {
				t.Errorf("%s: got %v, %v, want %v, %v", s.Name, lon, lat, c.lon, c.lat)
			}
		}
	}
}
