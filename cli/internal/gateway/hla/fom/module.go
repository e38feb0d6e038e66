// Package fom reads, writes and merges the modules of a federation object model, in the XML of
// IEEE 1516.2-2010 and -2025. Values are bytes to an RTI, so data types are carried, not checked.
package fom

import "encoding/xml"

// Names that the standard defines.
const (
	ObjectRoot        = "HLAobjectRoot"
	InteractionRoot   = "HLAinteractionRoot"
	PrivilegeToDelete = "HLAprivilegeToDeleteObject"
	Reliable          = "HLAreliable"
	BestEffort        = "HLAbestEffort"
	DefaultUpdateRate = "HLAdefaultUpdateRate"
	Receive           = "Receive"
	TimeStamp         = "TimeStamp"
)

// Module is one file of a FOM. Here and in its parts, the fields have the order of the schema.
type Module struct {
	// Name stands for the module in errors.
	Name           string         `xml:"-"`
	Identification Identification `xml:"modelIdentification"`
	// Objects holds the root, or else the classes below it. So does Interactions.
	Objects         []ObjectClass      `xml:"objects>objectClass"`
	Interactions    []InteractionClass `xml:"interactions>interactionClass"`
	Dimensions      []Dimension        `xml:"dimensions>dimension"`
	Time            TimeType           `xml:"time>logicalTime"`
	Interval        TimeType           `xml:"time>logicalTimeInterval"`
	Transportations []Transportation   `xml:"transportations>transportation"`
	Switches        Switches           `xml:"switches"`
	UpdateRates     []UpdateRate       `xml:"updateRates>updateRate"`
	SimpleTypes     []SimpleType       `xml:"dataTypes>simpleDataTypes>simpleData"`
	EnumeratedTypes []EnumeratedType   `xml:"dataTypes>enumeratedDataTypes>enumeratedData"`
	ArrayTypes      []ArrayType        `xml:"dataTypes>arrayDataTypes>arrayData"`
	RecordTypes     []RecordType       `xml:"dataTypes>fixedRecordDataTypes>fixedRecordData"`
}

// Line is where Parse found an element, or 0.
type Line int

// MarshalXMLAttr keeps a line from being written.
func (Line) MarshalXMLAttr(xml.Name) (xml.Attr, error) { return xml.Attr{}, nil }

// Identification describes a module to people.
type Identification struct {
	Name string `xml:"name"`
	// Type is FOM or SOM.
	Type        string `xml:"type"`
	Version     string `xml:"version"`
	Description string `xml:"description"`
}

// ObjectClass declares a class of objects. With only a name and classes, it is scaffolding.
type ObjectClass struct {
	Line Line   `xml:"line,attr"`
	Name string `xml:"name"`
	// Sharing is Publish, Subscribe, PublishSubscribe or Neither.
	Sharing    string        `xml:"sharing"`
	Directed   []Directed    `xml:"directedInteraction"`
	Dimensions []string      `xml:"dimensions>dimension"`
	Semantics  string        `xml:"semantics"`
	Attributes []Attribute   `xml:"attribute"`
	Classes    []ObjectClass `xml:"objectClass"`
}

// Directed names an interaction class that can be sent to an object.
type Directed struct {
	Name    string `xml:"name"`
	Sharing string `xml:"sharing"`
}

// Attribute declares an attribute.
type Attribute struct {
	Line     Line   `xml:"line,attr"`
	Name     string `xml:"name"`
	DataType string `xml:"dataType"`
	// UpdateType is Static, Periodic, Conditional or NA.
	UpdateType      string `xml:"updateType"`
	UpdateCondition string `xml:"updateCondition"`
	// Ownership is Divest, Acquire, DivestAcquire or NoTransfer.
	Ownership string `xml:"ownership"`
	Sharing   string `xml:"sharing"`
	// Dimensions are those of 2010. XML writes them for the class, as 2025 has it.
	Dimensions     []string `xml:"dimensions>dimension"`
	Transportation string   `xml:"transportation"`
	Order          string   `xml:"order"`
	Semantics      string   `xml:"semantics"`
}

// InteractionClass declares a class of interactions.
type InteractionClass struct {
	Line           Line               `xml:"line,attr"`
	Name           string             `xml:"name"`
	Sharing        string             `xml:"sharing"`
	Dimensions     []string           `xml:"dimensions>dimension"`
	Transportation string             `xml:"transportation"`
	Order          string             `xml:"order"`
	Semantics      string             `xml:"semantics"`
	Parameters     []Parameter        `xml:"parameter"`
	Classes        []InteractionClass `xml:"interactionClass"`
}

// Parameter declares a parameter of an interaction, or a field of a record.
type Parameter struct {
	Line      Line   `xml:"line,attr"`
	Name      string `xml:"name"`
	DataType  string `xml:"dataType"`
	Semantics string `xml:"semantics"`
}

// Dimension declares an axis of regions, from 0 to below UpperBound.
type Dimension struct {
	Line             Line     `xml:"line,attr"`
	Name             string   `xml:"name"`
	InputTypes       []string `xml:"inputDataTypes>dataType"`
	InputDescription string   `xml:"inputDataDescription"`
	UpperBound       uint64   `xml:"upperBound,omitempty"`
	Normalization    string   `xml:"normalization"`
	OutputSemantics  string   `xml:"outputDataSemantics"`
	// Value is the range of a region that does not name the dimension, or Excluded.
	Value string `xml:"value"`
}

// TimeType describes logical times or intervals.
type TimeType struct {
	DataType  string `xml:"dataType"`
	Semantics string `xml:"semantics"`
}

// Transportation declares a type of transportation.
type Transportation struct {
	Line Line   `xml:"line,attr"`
	Name string `xml:"name"`
	// Reliable is Yes or No.
	Reliable string `xml:"reliable"`
}

// Switches is the table of switches.
type Switches struct {
	List []Switch `xml:",any"`
}

// Switch is named by its element, such as autoProvide.
type Switch struct {
	XMLName      xml.Name
	Enabled      bool   `xml:"isEnabled,attr,omitempty"`
	ResignAction string `xml:"resignAction,attr,omitempty"`
}

// UpdateRate names a number of updates a second.
type UpdateRate struct {
	Line Line    `xml:"line,attr"`
	Name string  `xml:"name"`
	Rate float64 `xml:"rate"`
}

// SimpleType declares a number.
type SimpleType struct {
	Name           string `xml:"name"`
	Representation string `xml:"representation"`
	Units          string `xml:"units"`
	Resolution     string `xml:"resolution"`
	Accuracy       string `xml:"accuracy"`
	Semantics      string `xml:"semantics"`
}

// EnumeratedType declares a choice.
type EnumeratedType struct {
	Name           string       `xml:"name"`
	Representation string       `xml:"representation"`
	Semantics      string       `xml:"semantics"`
	Enumerators    []Enumerator `xml:"enumerator"`
}

// Enumerator is one value of an EnumeratedType.
type Enumerator struct {
	Name  string `xml:"name"`
	Value string `xml:"value"`
}

// ArrayType declares an array.
type ArrayType struct {
	Name     string `xml:"name"`
	DataType string `xml:"dataType"`
	// Cardinality is a number or Dynamic.
	Cardinality string `xml:"cardinality"`
	// Encoding is usually HLAfixedArray or HLAvariableArray.
	Encoding  string `xml:"encoding"`
	Semantics string `xml:"semantics"`
}

// RecordType declares a fixed record.
type RecordType struct {
	Name string `xml:"name"`
	// Encoding is usually HLAfixedRecord.
	Encoding  string      `xml:"encoding"`
	Semantics string      `xml:"semantics"`
	Fields    []Parameter `xml:"field"`
}

func (m *Module) objectRoot() ObjectClass {
	if len(m.Objects) == 1 && m.Objects[0].Name == ObjectRoot {
		return m.Objects[0]
	}
	return ObjectClass{Name: ObjectRoot, Classes: m.Objects}
}

func (m *Module) interactionRoot() InteractionClass {
	if len(m.Interactions) == 1 && m.Interactions[0].Name == InteractionRoot {
		return m.Interactions[0]
	}
	return InteractionClass{Name: InteractionRoot, Classes: m.Interactions}
}
