# Unity builds. Most files are small and instantiate the same templates from large headers, so several folders are compiled as
# one translation unit. Names in unnamed namespaces must therefore be unique within a unit.
#
# A large unit takes up to a minute. So a build tree compiles each edited source file alone, and the rest of its unit together.
option(CONCLAVE_TOGETHER "Compile several files as one translation unit" ON)

# The large units, as NAME:REGEX. The first match of a file's path below src/ counts. Any other folder is a unit of its own.
set(OBSERVERS "(words|observers/[a-z]+)")
set(AUCTION_SOLVERS "words/auction/(best_assignment|lowest_prices)")
set(CONCLAVE_UNITS
    "auction:${AUCTION_SOLVERS}"
    "auction_observers:${OBSERVERS}/auction/"
    "job_observers:${OBSERVERS}/(hierarchy|models)/"
    "peer_observers:${OBSERVERS}/(maelstrom|gossip|overlay|membership|coded)/"
    "other_observers:${OBSERVERS}/"
    "behaviours:faults/behaviours/"
    "strategies:(faults/links|protocols/.*/(mechanisms|scoring|contexts|workloads))/"
    "auction:protocols/auction/"
    "hierarchy:protocols/hierarchy/"
    "delivery:protocols/delivery/"
    "chained_consensus:protocols/consensus/(hotstuff|simplex|mysticeti)/"
    "raft_and_tendermint:protocols/consensus/(raft|tendermint)/"
    "consensus:protocols/consensus/"
    "other_protocols:protocols/"
    "host:core/host/"
    "core:core/"
    "trace:simulator/trace/"
    "report:tools/report/"
    "executors:simulator/engine/(exact|windowed/windowed)"
    "engine:simulator/engine/"
    "import:simulator/import/"
    "scenario:simulator/scenario/"
    "run:simulator/run/"
    "sweep:tools/sweep/"
    "explorer:tools/explorer/"
    "python:python/"
    "cli:tools/cli/")

# Source files that are newer than this one have been edited. Remove it to return to the large units.
set(CONCLAVE_UNEDITED ${PROJECT_BINARY_DIR}/unedited_sources)
if(NOT EXISTS ${CONCLAVE_UNEDITED})
  file(TOUCH ${CONCLAVE_UNEDITED})
endif()

# Sets `result` to the folder of a source file, as an identifier.
function(conclave_folder_unit source result)
  get_filename_component(folder ${source} ABSOLUTE)
  get_filename_component(folder ${folder} DIRECTORY)
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${folder})
  string(MAKE_C_IDENTIFIER ${folder} unit)
  set(${result} ${unit} PARENT_SCOPE)
endfunction()

# Sets `result` to the large unit of a source file, or to its folder if it has none.
function(conclave_large_unit source result)
  conclave_folder_unit(${source} unit)
  get_filename_component(path ${source} ABSOLUTE)
  file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR}/src ${path})
  foreach(entry ${CONCLAVE_UNITS})
    string(REGEX MATCH "^([a-z_]+):(.*)" entry "${entry}")
    set(name ${CMAKE_MATCH_1})
    if(path MATCHES "^${CMAKE_MATCH_2}")
      set(unit ${name})
      break()
    endif()
  endforeach()
  set(${result} ${unit} PARENT_SCOPE)
endfunction()

# Many edited files, as after a checkout, are compiled faster together. Beyond this number, those of a unit form one unit.
set(CONCLAVE_ALONE_MAX 6)

# Assigns a unit to each source file of a target that has none. Each file remembers it as its property UNITY_GROUP.
function(conclave_assign_units target)
  get_target_property(sources ${target} SOURCES)
  set(edited "")
  foreach(source ${sources})
    get_source_file_property(separate ${source} SKIP_UNITY_BUILD_INCLUSION)
    get_source_file_property(assigned ${source} UNITY_GROUP)
    get_filename_component(path ${source} ABSOLUTE)
    if(separate OR assigned)
      continue()
    endif()
    conclave_large_unit(${source} unit)
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit})
    if(EXISTS ${path} AND NOT ${CONCLAVE_UNEDITED} IS_NEWER_THAN ${path})
      list(APPEND edited ${source})
      list(APPEND edited_in_${unit} ${source})
    endif()
  endforeach()
  foreach(source ${edited})
    get_source_file_property(unit ${source} UNITY_GROUP)
    list(LENGTH edited_in_${unit} count)
    if(count GREATER CONCLAVE_ALONE_MAX)
      set(unit ${unit}_edited)
    else()
      conclave_folder_unit(${source} folder)
      get_filename_component(name ${source} NAME_WE)
      set(unit ${folder}_${name})
    endif()
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit})
  endforeach()
endfunction()

function(conclave_unity_build target)
  if(NOT CONCLAVE_TOGETHER)
    return()
  endif()
  conclave_assign_units(${target})
  # Each file registers its components through a variable named `registered`. The build gives that identifier a different
  # name in each file, so use it for nothing else.
  set_target_properties(
    ${target}
    PROPERTIES UNITY_BUILD ON
               UNITY_BUILD_MODE GROUP
               UNITY_BUILD_UNIQUE_ID CONCLAVE_FILE
               UNITY_BUILD_CODE_BEFORE_INCLUDE "#define registered CONCLAVE_FILE"
               UNITY_BUILD_CODE_AFTER_INCLUDE "#undef registered")
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    target_compile_options(${target} PRIVATE -Wno-subobject-linkage)  # GCC takes the included files for headers
  endif()
endfunction()
