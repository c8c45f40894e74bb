// The user's options for `sbatch`, as a list that can be searched and updated by the long name of an option.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

class SbatchOptions {
 public:
  /// Understands `--time=10`, `--time 10`, `-t 10` and `-t10`.
  explicit SbatchOptions(const std::vector<std::string>& words);

  /// The value of the last option with this long name, without dashes; an empty text for a flag.
  std::optional<std::string> find(std::string_view name) const;
  /// Removes all options of this name, and returns what find() did.
  std::optional<std::string> take(std::string_view name);
  /// Appends newer options, and removes those that they replace or exclude.
  void update(const SbatchOptions& newer);
  std::vector<std::string> words() const;
  /// The words of the options that `other` lacks or has with another value, however it spells them.
  std::vector<std::string> words_not_in(const SbatchOptions& other) const;

 private:
  struct Entry {
    std::string name;
    std::string value;
    std::vector<std::string> words;
  };
  std::vector<Entry> entries_;
};

}  // namespace conclave
