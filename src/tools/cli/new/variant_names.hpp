// Renames the sources of a shipped component, so that the copy and its original can be linked into one program.
//
// This is no C++ parser. It relies on the layout of Conclave's own sources, in which a declaration at namespace scope
// begins in the first column.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

/// Turns a name such as `my_protocol` into the type name `MyProtocol`.
std::string as_type_name(std::string_view name);

/// Whether the source defines the class of the first component that it registers. Requires that it registers one.
bool defines_its_component(std::string_view source);

/// Whether the source defines a function that the header only declares, or a member of one of the header's types.
bool implements_header(const std::string& source, const std::string& header);

class VariantNames {
 public:
  /// Collects what the sources declare. `original` is the name of their folder or file, and `name` that of the variant.
  VariantNames(const std::vector<std::string>& sources, std::string original, std::string name);

  /// The new name of each component that the sources register, by its old one.
  const std::map<std::string, std::string>& components() const { return components_; }
  /// Renames types, constants, functions, components and kinds of records. Comments stay as they are.
  std::string renamed(std::string_view source) const;
  /// The source without the member functions that it defines for classes of the library, which has them already.
  std::string without_library_members(const std::string& source) const;
  /// Renames the components in a scenario. Quoted texts and comments stay as they are.
  std::string renamed_scenario(std::string_view scenario) const;
  /// A type that the header defines, and whose name one of the renamed types would get; empty if there is none.
  std::string clash_with(const std::string& header) const;

 private:
  void collect_function_or_constant(const std::vector<std::string>& words);
  std::string renamed_word(const std::string& word, const std::string& prefix, std::string_view separator) const;
  std::string renamed_option_paths(std::string literal) const;

  const std::string original_;
  const std::string name_;
  std::map<std::string, std::string> components_;
  std::map<std::string, std::string, std::less<>> tokens_;  ///< identifiers, and string literals with their quotes
};

}  // namespace conclave
