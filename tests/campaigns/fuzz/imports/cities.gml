Creator "by hand"
graph [
  node [ id 0 label "Bern" Latitude 46.9 Longitude 7.4 ]
  node [ id 1 label "Malm&#246;" Latitude 55.6 Longitude 13.0 graphics [ x 1 ] ]
  node [ id 2 label "Oslo" ]
  edge [ source 0 target 1 LinkSpeedRaw 1.0e9 ]
  edge [ source 1 target 2 latency "4 ms" ]
]
