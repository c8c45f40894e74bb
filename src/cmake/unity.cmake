# Unity builds: the files of one folder form one translation unit. Most files are small and include large headers, so this
# takes a third of the time. Names in unnamed namespaces must therefore be unique within a folder.
option(CONCLAVE_TOGETHER "Compile the files of each folder as one translation unit" ON)

# Sets `result` to the unity group of a source file: its folder, as an identifier.
function(conclave_unity_group source result)
  get_filename_component(folder ${source} ABSOLUTE)
  get_filename_component(folder ${folder} DIRECTORY)
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${folder})
  string(MAKE_C_IDENTIFIER ${folder} group)
  set(${result} ${group} PARENT_SCOPE)
endfunction()

function(conclave_unity_build target)
  if(NOT CONCLAVE_TOGETHER)
    return()
  endif()
  get_target_property(sources ${target} SOURCES)
  foreach(source ${sources})
    get_source_file_property(separate ${source} SKIP_UNITY_BUILD_INCLUSION)
    get_source_file_property(assigned ${source} UNITY_GROUP)
    if(NOT separate AND NOT assigned)
      conclave_unity_group(${source} group)
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
    endif()
  endforeach()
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
