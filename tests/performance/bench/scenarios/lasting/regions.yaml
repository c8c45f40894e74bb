# The setting that the scenarios of this folder share. None of them sets a timer.
platform:
  regions:
    names: [virginia, oregon, frankfurt, singapore, saopaulo]
    round_trips:
      - [2ms, 68ms, 92ms, 216ms, 116ms]
      - [68ms, 2ms, 144ms, 166ms, 176ms]
      - [92ms, 144ms, 2ms, 158ms, 204ms]
      - [216ms, 166ms, 158ms, 2ms, 326ms]
      - [116ms, 176ms, 204ms, 326ms, 2ms]
