// Code can name a data file after a credential. A result folder therefore lists the files of which it has no copy with
// references to the shell's variables, in place of their values.
#pragma once

#include <vector>

#include "simulator/scenario/python/shell_variables.hpp"
#include "simulator/trace/results/input_copy.hpp"

namespace conclave {

inline std::vector<InputCopy> with_concealed_paths(std::vector<InputCopy> inputs) {
  for (InputCopy& input : inputs) {
    if (input.is_copied) continue;
    input.copy = concealed_values().referenced_in(input.copy.native());
    input.original = concealed_values().referenced_in(input.original.native());
  }
  return inputs;
}

/// Leaves out a file whose place then lies outside kInputCopies.
inline std::vector<InputCopy> with_revealed_paths(std::vector<InputCopy> inputs) {
  for (InputCopy& input : inputs) {
    if (input.is_copied) continue;
    input.copy = std::filesystem::path(with_shell_values(input.copy)).lexically_normal();
    input.original = with_shell_values(input.original);
  }

  std::erase_if(inputs, [](const InputCopy& input) { return *input.copy.begin() != kInputCopies; });
  return inputs;
}

}  // namespace conclave
