# Included at the start of SimGrid's own build. SimGrid sets -O3 and -g3 itself, so other options must be added after it.
function(conclave_adjust_simgrid)
  target_compile_options(simgrid PRIVATE -O2 -fno-unroll-loops -g0)
  foreach(header algorithm functional map sstream unordered_map boost/intrusive/list.hpp simgrid/s4u.hpp)
    target_precompile_headers(simgrid PRIVATE "$<$<COMPILE_LANGUAGE:CXX>:<${header}$<ANGLE-R>>")
  endforeach()
  # It defines a macro before it includes SimGrid's headers.
  set_source_files_properties(src/xbt/xbt_main.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
endfunction()
cmake_language(DEFER CALL conclave_adjust_simgrid)
