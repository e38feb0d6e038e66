package dis

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"
)

// This file has the classes and encodings of RPR FOM 2 (SISO-STD-001), whose attributes and
// parameters are the fields of PDUs.

// Values holds encoded attributes or parameters by their names.
type Values map[string][]byte

// Class is a class of the RPR FOM. Reads and Writes name the members that the run receives and sends.
type Class struct {
	Name          string
	IsObject      bool
	Reads, Writes []string
	// IsOrder is set if its messages cannot wait for a step, since they may end a pause.
	IsOrder bool
}

const (
	physicalClass    = "BaseEntity.PhysicalEntity"
	platformClass    = physicalClass + ".Platform"
	fireClass        = "WeaponFire"
	detonationClass  = "MunitionDetonation"
	startClass       = "StartResume"
	stopClass        = "StopFreeze"
	acknowledgeClass = "Acknowledge"

	reliableStartClass       = startClass + ".StartResumeR"
	reliableStopClass        = stopClass + ".StopFreezeR"
	reliableAcknowledgeClass = acknowledgeClass + ".AcknowledgeR"
)

// lastKind is the highest kind of an entity type that the standard defines.
const lastKind = 9

// objectClass is a class, with the type of an object that states no known kind.
type objectClass struct {
	name string
	entityType
}

// objectClasses has leaves before their parents, since many federates subscribe only to leaves.
func objectClasses() []objectClass {
	return []objectClass{
		{platformClass + ".GroundVehicle", entityType{Kind: 1, Domain: 1}},
		{platformClass + ".Aircraft", entityType{Kind: 1, Domain: 2}},
		{platformClass + ".SurfaceVessel", entityType{Kind: 1, Domain: 3}},
		{platformClass + ".SubmersibleVessel", entityType{Kind: 1, Domain: 4}},
		{platformClass + ".Spacecraft", entityType{Kind: 1, Domain: 5}},
		{physicalClass + ".Munition", entityType{Kind: munitionKind}},
		{physicalClass + ".Lifeform.Human", entityType{Kind: 3}},
		{physicalClass + ".CulturalFeature", entityType{Kind: 5}},
		{physicalClass + ".Supplies", entityType{Kind: 6}},
		{physicalClass + ".Radio", entityType{Kind: 7}},
		{physicalClass + ".Expendables", entityType{Kind: expendableKind}},
		{physicalClass + ".Sensor", entityType{Kind: 9}},
		{platformClass + ".MultiDomainPlatform", entityType{}},
		{platformClass, entityType{}},
		{physicalClass, entityType{}},
	}
}

// classesFor returns the classes that an entity of a type can have, the best first.
func classesFor(t entityType) (names []string) {
	for _, c := range objectClasses() {
		if fit(&c.entityType, t) >= 0 {
			names = append(names, c.name)
		}
	}
	return names
}

func typeOfClass(name string) entityType {
	for _, c := range objectClasses() {
		if c.name == name {
			return c.entityType
		}
	}
	return entityType{}
}

func (v Values) names() []string { return slices.Sorted(maps.Keys(v)) }

// read decodes a member if it is there.
func (v Values) read(name string, into ...any) error {
	if len(v[name]) == 0 {
		return nil
	}
	if _, err := unpack(v[name], into...); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// objectName decodes an RTIobjectId.
func (v Values) objectName(member string) string {
	name, _, _ := bytes.Cut(v[member], []byte{0})
	return string(name)
}

func encodeObjectName(name string) []byte { return append([]byte(name), 0) }

// tag returns the user-supplied tag of a message: the timestamp of DIS in hexadecimal digits.
func tag(t time.Time) []byte { return fmt.Appendf(nil, "%08X", timestamp(t)) }

// spatialFields lists the fields of a SpatialVariantStruct for s.Algorithm, with their padding.
func (s *entityState) spatialFields(isFrozen *bool) []any {
	fields := []any{&s.Algorithm, new([7]byte), &s.Location, isFrozen, new([3]byte), &s.Orientation}
	switch s.Algorithm {
	case fpw, fpb:
		return append(fields, &s.Velocity)
	case rpw, rpb:
		return append(fields, &s.Velocity, &s.Spin)
	case rvw, rvb:
		return append(fields, &s.Velocity, &s.Acceleration, &s.Spin)
	case fvw, fvb:
		return append(fields, &s.Velocity, &s.Acceleration)
	}
	return fields
}

// damageShift is the place of the degree of damage in an appearance.
const damageShift = 3

func (s entityState) attributes() Values {
	return Values{
		"EntityType":          pack(s.Type),
		"AlternateEntityType": pack(s.Guise),
		"EntityIdentifier":    pack(s.ID),
		"ForceIdentifier":     {s.Force},
		"Marking":             pack(uint8(ascii), s.Marking),
		"DamageState":         pack(s.Appearance & destroyed >> damageShift),
		"Spatial":             pack(s.spatialFields(new(s.Appearance&frozen != 0))...),
	}
}

// withAttributes returns the state after an update, which may have any of the attributes.
func (s entityState) withAttributes(v Values) (entityState, error) {
	damage := s.Appearance & destroyed >> damageShift
	isFrozen := s.Appearance&frozen != 0
	err := cmp.Or(v.read("EntityType", &s.Type), v.read("EntityIdentifier", &s.ID),
		v.read("ForceIdentifier", &s.Force), v.read("DamageState", &damage))
	if spatial := v["Spatial"]; len(spatial) > 0 {
		s = entityState{ID: s.ID, Type: s.Type, Force: s.Force, Algorithm: spatial[0]}
		err = cmp.Or(err, v.read("Spatial", s.spatialFields(&isFrozen)...), s.check())
	}
	s.Appearance = damage << damageShift & destroyed
	if isFrozen {
		s.Appearance |= frozen
	}
	return s, err
}

// parameters returns every parameter of the shot's class, since some federates need them all.
func (s shot) parameters(by, target string) (class string, v Values) {
	v = Values{
		"EventIdentifier":          pack(s.event, encodeObjectName(by)),
		"FiringObjectIdentifier":   encodeObjectName(by),
		"TargetObjectIdentifier":   encodeObjectName(target),
		"MunitionObjectIdentifier": encodeObjectName(""),
		"MunitionType":             pack(s.munition),
		"QuantityFired":            {0, 1},
		"RateOfFire":               {0, 0},
		"FuseType":                 {0, 0},
		"WarheadType":              {0, 0},
	}
	if s.detonates {
		v["DetonationLocation"] = pack(s.location)
		v["DetonationResultCode"] = pack(s.result)
		v["FinalVelocityVector"] = pack(vec32{})
		v["RelativeDetonationLocation"] = pack(vec32{})
		return detonationClass, v
	}
	v["FiringLocation"] = pack(s.location)
	v["InitialVelocityVector"] = pack(vec32{})
	v["FireControlSolutionRange"] = pack(float32(0))
	v["FireMissionIndex"] = pack(uint32(0))
	return fireClass, v
}

// shotOf leaves the parties to its caller.
func shotOf(class string, v Values) (shot, error) {
	s := shot{detonates: class == detonationClass}
	err := cmp.Or(v.read("FiringLocation", &s.location), v.read("DetonationLocation", &s.location),
		v.read("MunitionType", &s.munition), v.read("DetonationResultCode", &s.result), s.check())
	_ = v.read("EventIdentifier", &s.event) // a shot without a number is still of use
	return s, err
}

func orderOf(class string, v Values) (order, error) {
	o := order{starts: class == startClass || class == reliableStartClass}
	sends := true // a parameter that is left out asks for nothing
	err := cmp.Or(v.read("OriginatingEntity", &o.from), v.read("ReceivingEntity", &o.to),
		v.read("RealWorldTime", &o.at), v.read("RequestIdentifier", &o.request),
		v.read("Reason", &o.reason), v.read("SimulationTime", &o.simulated),
		v.read("RunInternalSimulationClock", &o.frozen.runsClock),
		v.read("UpdateAttributes", &sends), v.read("ReflectValues", &o.frozen.takesUpdates))
	o.frozen.fallsSilent = !sends
	return o, err
}

func (s *spec) acknowledgementOf(o order) Values {
	a := o.acknowledgement()
	return Values{
		"OriginatingEntity": pack(s.address()),
		"ReceivingEntity":   pack(o.from),
		"RequestIdentifier": pack(a.Request),
		"AcknowledgeFlag":   pack(a.Flag),
		"ResponseFlag":      pack(a.Response),
	}
}

// Classes lists the classes that the run uses, if the federation has them.
func (b *Bridge) Classes() []Class {
	ofOrders := []string{
		"OriginatingEntity", "ReceivingEntity", "RealWorldTime", "RequestIdentifier", "Reason",
		"SimulationTime", "RunInternalSimulationClock", "UpdateAttributes", "ReflectValues",
	}
	list := []Class{
		{Name: startClass, Reads: ofOrders, IsOrder: true},
		{Name: stopClass, Reads: ofOrders, IsOrder: true},
		{Name: acknowledgeClass, Writes: b.acknowledgementOf(order{}).names()},
		{Name: reliableStartClass, Reads: ofOrders, IsOrder: true},
		{Name: reliableStopClass, Reads: ofOrders, IsOrder: true},
		{Name: reliableAcknowledgeClass, Writes: b.acknowledgementOf(order{}).names()},
	}
	if b.Unplaced != nil {
		return list
	}
	for _, s := range []shot{{}, {detonates: true}} {
		name, v := s.parameters("", "")
		list = append(list, Class{Name: name, Reads: v.names(), Writes: v.names()})
	}
	reads := []string{"EntityType", "EntityIdentifier", "ForceIdentifier", "DamageState", "Spatial"}
	writes := entityState{}.attributes().names()
	for _, c := range objectClasses() {
		list = append(list, Class{Name: c.name, IsObject: true, Reads: reads, Writes: writes})
	}
	return list
}
