// Package sim is the API for writing models.
//
// A model declares kinds of entities, each with a Go state type, and the events that entities
// handle. Entities reach one another only by events, which each entity handles in the order of
// (time, priority, source entity, source sequence), and by publications, which become visible one
// lookahead after they are made. So the result of a run depends on the scenario and the seed alone,
// never on regions, workers or nodes. A model keeps no package-level state: two engines may run it
// in one process. The examples of package simtest are whole models.
//
// # Index by task
//
//   - Declare a model: [Define], [DefineWith], [Model], [Builder], [Builder.SetLimits], [Limits],
//     [Builder.SetEnd], [Builder.End], [Builder.PeekEnd],
//     [Builder.SetReusable], [Builder.AllowSpeculation], [Builder.SetSequential],
//     [Program.AllowsSpeculation], [Program.IsSequential], [Program.NeedsOneRegion].
//   - Help a run on many cores and nodes: [Kind.SetWatching], [Kind.ExpectWatching], [EventType],
//     [Builder.ExpectNearbySends], [Builder.ExpectHub], [Builder.SetSeats], [Builder.ExpectAgents].
//   - Wait less for memory: [ExpectRead].
//   - Read and refuse parameters: [File], [Rows], [RowsOf], [Presence], [BadParam], [ParamError],
//     [UnknownName], [NameError], [DuplicateError], [Warner], [Builder.Warn], [Builder.Warnf],
//     [Builder.Note],
//     [Builder.UnaffectedBy].
//   - Make entities: [DefineKind], [Kind], [EntityID], [Add], [Builder.SetWeight], [OnStart], [Spawn],
//     [Context.Remove], [StateCodec].
//   - Make entities from a table: [NewRoster], [Roster], [AddRows], [KeysOf], [Keys], [GroupRows],
//     [RowGroups], [AddRowGroups].
//   - Handle events: [DefineEvent], [Event], [None], [Priority], [MaxPayload], [Handle], [Context],
//     [Context.Self], [Context.Source], [Context.Again], [Context.Cancel], [Ref], [DefineGroup], [Group].
//   - Keep time: [Time], [Duration], [FromSeconds], [ParseDuration], [Context.Now], [Context.Stop],
//     [Builder.SetStopEvery], [Builder.SetLatestEnd], [Builder.OnWallClock], [Clock].
//   - Give up detail to keep a pace: [DefinePeriodic], [Periodic], [Turn], [MaxStretch],
//     [Builder.AllowSkippedSteps], [Context.SinceLastStep].
//   - Draw random numbers: [Context.Rand], [Rand], [Shuffle], [Builder.Stream], [Builder.Seed], [NewRand],
//     [Context.RestartStream].
//   - Draw waits anew in a fork: [OnFork], [Event.Withdraw], [Withdrawn], [StateInFork],
//     [Context.RefuseFork].
//   - Continue stored runs after an edit: [Builder.Renamed], [Builder.Dropped], [Convert].
//   - Compute alike everywhere: [Exp], [Log], [Log10], [Pow], [Hypot], [Sin], [Cos], [Sincos],
//     [Asin], [Acos], [Atan2].
//   - Move: [Builder.SetSpace], [Builder.Space], [Space], [SpaceKind], [Vec], [Box], [Motion], [At],
//     [Context.Publish], [Context.Hide], [Context.Position], [DefinePublic], [Public].
//   - Sum over neighbours: [DefineNearSum], [NearSum], [NearSum.Near], [Summed].
//   - Look around: [Context.Near], [Context.Nearest], [Context.Within], [Context.See], [Context.SeeNear],
//     [Context.Offset], [Seen], [KindSet], [AnyKind].
//   - Count and filter: [Context.NearWhere], [Context.CountNear], [Condition], [IDAbove], [NotStopped],
//     [PublicField].
//   - Queue for servers: [DefineResource], [ResourceSpec], [Resource], [Queue].
//   - Run in steps: [Builder.SetSteps], [Activation], [DefinePhase], [Phase], [OnPhase], [Context.Step].
//   - Live on cells: [Lattice], [Cell], [MaxCells], [Neighbourhood], [Moore], [VonNeumann], [Disc],
//     [DefineGrid], [Grid], [Capacity], [MaxGridValue], [Occupy], [Scatter], [Occupant].
//   - Share numbers: [DefineField], [CellField], [Window], [MaxStencilRadius], [ReadRaster], [Raster],
//     [ReadRasterWithHoles], [DefineTotal], [DefineStepTotal], [Total], [Tally].
//   - Share numbers in three dimensions: [DefineField3], [Lattice3], [Cell3], [Window3], [Raster3].
//   - Compete: [DefineClaim], [Claim], [OnClaim], [Claimable], [OnAnswer], [Answer].
//   - Travel on networks: [DefineNetwork], [NetworkSpec], [Node], [EarthNode], [NodesOf], [Edge],
//     [EdgesOf], [Network], [Arc], [Routes], [ByLength], [ByDelay], [ByHops], [Closed].
//   - Take inputs: [DefineInput], [CheckInput], [MaxInputText], [Builder.SetName], [DefineAgent], [Agent],
//     [OnCutOff], [Builder.DescribeSide].
//   - Observe: [DefineCounter], [Counter], [DefineGauge], [Gauge], [DefineSample], [Sample],
//     [DefineLabeledCounter], [LabeledCounter], [DefineLabeledGauge], [LabeledGauge],
//     [DefineLabeledSample], [LabeledSample], [DefineKeyedSeries], [KeyedSeries], [SeriesKind],
//     [DefineSummedGauge], [SummedGauge],
//     [Builder.PostponeGauge], [DefineTable], [Table], [DefineFullTable], [FullTable],
//     [DefineFinalTable], [FinalTable], [Context.Logf].
//   - Report: [Builder.Results], [Final], [Each], [Stats], [Row], [Series], [Interval], [AutoWarmup],
//     [Builder.Plot], [Builder.Pictures], [Picture], [EdgeHistory], [Builder.File],
//     [Builder.DescribeIterations], [Iterations], [Flows], [FlowLink], [FlowChange],
//     [Builder.SetFinalKinds], [Project], [Projection], [ResultTitle], [Better],
//     [Builder.Margins], [Margin].
//   - Leave out the warm-up, and warn of a result: [Final.WarmUp], [Final.Period], [Final.WholeRun],
//     [Final.LaterWarmUp], [Final.Warn], [Final.Warnf].
//   - Style the live view: [Draw], [Style], [Builder.DrawIn], [Builder.DrawCategories],
//     [Category], [Colours], [DrawField], [DrawEdges], [EdgeStyle], [DefineAttributes], [Computed],
//     [Builder.DescribeAttribute].
//   - Add figures and details: [Builder.Draw], [Builder.DrawBase], [DrawFigures], [Figure], [FigureShape],
//     [Tone], [DrawDetails], [DetailGroup], [Field], [Items], [NumberField], [EntityField].
//   - Draw in three dimensions: [Builder.DrawTerrain], [Terrain], [Volume].
//   - Show names and texts: [Builder.NameEntities], [Builder.DrawEntityLabels], [Builder.DrawValues],
//     [DrawPayload], [DrawChild], [Builder.DefineTexts].
//   - Make types at run time: [DefineKindOf], [AddWith], [SpawnWith], [DefineColumnTable], [ColumnTable],
//     [Column], [DefineInputOf], [DefineAgentOf], [InputField], [InputType], [InputValue], [InputColumns].
//   - Hold many agents in one entity, as package swarm does: [HoldAgents], [Agents],
//     [Context.Restricted], [DrawDots], [Dot].
//   - Divide such entities: [Builder.ExpectDivision], [Builder.ExpectBlocks],
//     [Context.CanSpawnAnywhere], [Context.Advise].
//   - Claim for those agents: [DefineAgentClaims], [AgentClaims], [ClaimBatch], [AgentAnswer].
//   - Keep an index beside the state: [Memo], [ForgetMemo], [Agenda], [Context.Revision].
//   - Use all workers in setup and for results: [Team], [Kind.Reserve].
//   - Read a model's errors: [Fault] in setup, [Breach] in a run.
//
// # Names that a model can ignore
//
// Whatever the index omits of the package and of [Context] is the engine's side of this API, such as
// [Program], [KindInfo], [Engine], [Message], [Store], [Journal] and [Observation]. So is every method
// or field that takes or gives one of the engine's types. The members and constants of an indexed
// type are otherwise for models. The engine's names may change in any release.
package sim
