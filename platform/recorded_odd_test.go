package platform_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
)

func recordingCase(t *testing.T, name, content string) *platformtest.Case {
	return platformtest.New(t, dataModel(), `
start: 2024-05-01T10:00:00Z
end: 1 h
space: {kind: earth}
templates:
  craft:
    vars: {sog: 0 m/s}
    rules: [{on: position_reported, do: "observe(height, position.alt); observe(pace, sog)"}]
platforms: [{template: craft, tracks: `+name+`}]
`, name, content)
}

const aisHeader = "MMSI,time,lat,lon,alt (m),SOG (m/s)\n"

func TestOneOddRowIsNamedAndDoesNotRefuseARecording(t *testing.T) {
	const first, last = "7,2024-05-01 10:00:03.123456789 +0000 UTC,55.5,11,100,5\n", "7,2024/05/01 10:02:00+00,55.505,11,100,5\n"
	for row, c := range map[string]struct {
		reports float64
		warning string
	}{
		"7,2024-05-01 10:01,91,0,100,5":         {2, "position is unavailable"},
		"7,2024-05-01 10:01,55.5,181,100,5":     {2, "position is unavailable"},
		"7,2024-05-01 10:01,102.2,11,100,5":     {2, "an impossible position"},
		"7,2024-05-01 10:01,null,null,100,5":    {2, "no ID or no position"},
		"7,2024-05-01 10:01,north,11,100,5":     {2, "so this row is not used"},
		"7,,55.5,11,100,5":                      {2, "the cell is empty, so this row is not used"},
		"7,NaT,55.5,11,100,5":                   {2, `"NaT" is not a date`},
		"7,0001-01-01 00:00,55.5,11,100,5":      {2, "is not a date"},
		"7,2024-05-01 10:01,55.":                {2, "the row has 3 cells"},
		`7,"2024"-05-01 10:01,55.5,11,100,5`:    {2, "misplaced quote"},
		"7,2024-05-01 10:01,55.5,11,,":          {3, `this report of "7" has no altitude`},
		"7,2024-05-01 10:01,55.5,11,100,102.30": {3, `"102.30" indicates a missing value`},
		"7,2024-05-01 10:01,55.5,11,100,NaN":    {3, `"NaN" indicates a missing value`},
		"7,2024-05-01 10:01,55.5,11,100,fast":   {3, "so the cell is treated as empty"},
	} {
		t.Run(row, func(t *testing.T) {
			recording := recordingCase(t, "t.csv", aisHeader+first+row+"\n"+last)
			expectWarnings(t, recording, c.warning)
			expectWarnings(t, recording, "t.csv:3:")
			r := recording.Run()
			r.Expect("height.count", c.reports, 0)
			r.Expect("height.min", 100, 0)
			r.Expect("pace.min", 5, 0)
			r.Expect("pace.max", 5, 0)
		})
	}
}

func TestMissingAltitudesAreNamed(t *testing.T) {
	c := recordingCase(t, "t.csv", "hex,time (s),Y,X,alt (m)\na,0,52,13,None\na,9,52,13,None\na,60,52,13,300\nb,0,52,13,\nb,60,52,13,\n")
	expectWarnings(t, c, `"None" indicates a missing value, so the cell is treated as empty (and 1 more`,
		`this report of "a" has no altitude`,
		`t.csv:5:1: platforms[0].tracks.time: "b" has no altitude in any report, and is put at 0 m`)
	c.Run().Expect("height.mean", 900/5, 1e-9)
}

func TestAReceiverThatRepeatsAnImpossibleLatitudeHasNotSwappedItsColumns(t *testing.T) {
	c := recordingCase(t, "t.csv", "id,time (s),lat,lon\na,0,1,11\na,1,99,11\na,2,99,11.001\na,60,1,11\n")
	c.Run().Expect("height.count", 2, 0)
}

func TestLongitude181IsAPlaceInThePacific(t *testing.T) {
	c := recordingCase(t, "t.csv", "id,time (s),lat,lon\na,0,1,180.5\na,600,1,181\n")
	c.Run().Expect("height.count", 2, 0)
}

func TestARecordingThatIsWrongAsAWholeIsRefused(t *testing.T) {
	for rows, want := range map[string]string{
		"7,0 s,-122.1,37,0,0\n7,60 s,-122.1,37,0,0":                   "the coordinates look swapped",
		"7,0 s,89.9,20,0,0\n7,60 s,89.95,20,0,0\n7,99 s,90.05,20,0,0": "the coordinates look swapped",
		"7,0 s,6200000,500000,0,0":                                    "the coordinates look projected",
		"7,01/05/2024 10:00,55,11,0,0\n7,01/05/2024 10:01,55,11,0,0":  "t.csv: {dates: day first}",
		"7,0 s,55,11,high,0\n7,60 s,55,11,low,0":                      "2 of 2 rows cannot be read",
		"7,0 s,55,11,0,0\n7,1 s,55,11,0,0\n7,\"2 s\n7,3 s,55,11,0,0":  "misplaced quote",
	} {
		recordingCase(t, "t.csv", aisHeader+rows).Refused(want)
	}
}

func TestAnOddGPXPointIsNamed(t *testing.T) {
	const point = `<trkpt lat="47" lon="8"><ele>400</ele><time>2024/05/01 10:00:00+00</time></trkpt>`
	later := strings.NewReplacer("10:00", "10:05", "<ele>400</ele>", "").Replace(point)
	c := recordingCase(t, "t.gpx", "<gpx><trk><trkseg>"+point+strings.Replace(point, "47", "91", 1)+"</trkseg><trkseg>"+later+"</trkseg></trk></gpx>")
	expectWarnings(t, c, "so the point is not used")
	c.Run().Expect("height.min", 400, 0)
}

func TestARowWithoutAPositionDoesNotDecideTheOrderOfTracks(t *testing.T) {
	const header, rows = "id,time (s),lat,lon\n", "a,0,1,11\nb,0,2,11\na,60,1,11\nb,90,2,11\n"
	clean := recordingCase(t, "t.csv", header+rows)
	odd := recordingCase(t, "t.csv", header+"b,0,91,181\n"+rows)
	if got, want := odd.Run().Digest, clean.Run().Digest; got != want {
		t.Errorf("got digest %x, want %x, as without that row", got, want)
	}
}

func TestAMarkerOfNoValueIsNoIDAndNoName(t *testing.T) {
	c := recordingCase(t, "t.csv", "id,time,lat,lon\na,2024-05-01 10:01,1,1\nNA,2024-05-01 10:01,2,1\nnull,2024-05-01 10:01,3,1\n"+
		"NaN,2024-05-01 10:01,4,1\na,2024-05-01 10:02,1,1\n")
	expectWarnings(t, c, "no ID or no position, and is not used (3 in all)")
	platformtest.New(t, dataModel(), `
end: 1 h
templates: {craft: {rules: [{on: start, if: name == 'FIN1', do: "observe(named, 1)"}]}}
platforms: [{template: craft, tracks: t.csv}]
`, "t.csv", "id,time (s),x (m),y (m),callsign\na,0,0,0,NA\na,9,0,0,FIN1\n").Run().Expect("named.count", 1, 0)
}

func TestARoundedUnixTimeIsNamed(t *testing.T) {
	recordingCase(t, "t.csv", "id,time,lat,lon\na,1.71456E+09,1,1\n").Refused("a Unix time that has been rounded")
}

func TestTimeStampsAreReadAsProgramsWriteThem(t *testing.T) {
	for _, c := range [][2]string{
		{"time", "2024-06-01 10:01:10"}, {"time_utc", "2024-06-01 08:01:10"}, {"time (UTC)", "2024-06-01 08:01:10"},
		{"BaseDateTime", "2024-06-01T08:01:10"}, {"time (UTC)", "2024-06-01 09:01:10+01:00"}, {"utc", "20240601080110"},
		{"time", "20240601100110"}, {"time", "20240601T080110Z"}, {"time", "1717228870"}, {"time", "1717228870000000"},
		{"time (us)", "1717228870000000"}, {"time_ns", "1717228870000000000"}, {"time", "1.71722887e9"}, {"time", "1.71722887E+12"},
	} {
		t.Run(c[0]+" "+c[1], func(t *testing.T) {
			platformtest.New(t, dataModel(), `
start: 2024-06-01T10:00:00+02:00
end: 1 h
templates: {craft: {rules: [{on: start, do: "observe(begun, now)"}]}}
platforms: [{template: craft, tracks: t.csv}]
`, "t.csv", "id,x (m),y (m),"+c[0]+"\na,0,0,"+c[1]+"\n").Run().Expect("begun.mean", 70, 0)
		})
	}
}

func TestTheUsualColumnsOfAnExportGetNoWarning(t *testing.T) {
	// An @ stands for the minute.
	for name, c := range map[string]struct {
		header, row string
		want        []string
	}{
		"MarineCadastre": {"MMSI,BaseDateTime,LAT,LON,SOG,COG,Heading,VesselName,IMO,CallSign,VesselType," +
			"Status,Length,Width,Draft,Cargo,TransceiverClass",
			"7,2024-05-01T10:0@:00,55.5,11,9.1,360,511,ADA,IMO9,WD1,70,0,180,30,9.5,70,A", nil},
		"MarineCadastre since 2025": {"mmsi,base_date_time,longitude,latitude,sog,cog,heading,vessel_name,imo," +
			"call_sign,vessel_type,status,length,width,draft,cargo,transceiver",
			"7,2024-05-01 10:0@:00,11,55.5,9.1,90,90,ADA,IMO9,WD1,70,0,180,30,9.5,70,A", nil},
		"Danish Maritime Authority": {"# Timestamp,Type of mobile,MMSI,Latitude,Longitude,Navigational status," +
			"ROT,SOG,COG,Heading,IMO,Callsign,Name,Ship type,Cargo type,Width,Length," +
			"Type of position fixing device,Draught,Destination,ETA,Data source type,A,B,C,D",
			"01/05/2024 10:0@:00,Class A,7,55.5,11,Moored,0,9.1,90,90,Unknown,OX1,ADA,Cargo,,30,180,GPS,9.5,KIEL,,AIS,9,9,9,9", nil},
		"OpenSky's states": {"time,icao24,lat,lon,velocity,heading,vertrate,callsign,onground,alert,spi,squawk," +
			"baroaltitude,geoaltitude,lastposupdate,lastcontact",
			"17145576@0,3c6444,55.5,11,230,90,0,DLH9,False,False,False,1000,9000,9100,17145576@0,1714557600", nil},
		"OpenSky without altitudes": {"time,icao24,lat,lon,velocity,heading,vertrate,callsign,onground,alert,squawk",
			"17145576@0,3c6444,55.5,11,230,90,0,DLH9,False,False,1000", nil},
		"a column of the user's own": {"MMSI,BaseDateTime,LAT,LON,SOG,COG,owner", "7,2024-05-01 10:0@,55.5,11,9,0,Ada",
			[]string{`the column "owner" is not used; optional columns that are missing and use their defaults: name;`}},
	} {
		t.Run(name, func(t *testing.T) {
			rows := strings.ReplaceAll(c.row, "@", "1") + "\n" + strings.ReplaceAll(c.row, "@", "2")
			expectWarnings(t, platformtest.New(t, dataModel(), `
start: 2024-05-01T10:00:00Z
end: 1 h
space: {kind: earth}
templates: {craft: {}}
platforms: [{template: craft, tracks: t.csv}]
`, "t.csv", c.header+"\n"+rows), c.want...)
		})
	}
}
