// A check for clang-tidy that rejects an operator which stands in place of an `if` or of braces.

#include <clang-tidy/ClangTidyCheck.h>
#include <clang-tidy/ClangTidyModule.h>
#include <clang-tidy/ClangTidyModuleRegistry.h>
#include <clang/ASTMatchers/ASTMatchFinder.h>

#include <cstdlib>
#include <fstream>
#include <set>
#include <string>

namespace {

namespace match = clang::ast_matchers;

/// Matches a statement that is the body or a branch of another one. Its value is therefore discarded.
match::StatementMatcher contains_statement(const match::StatementMatcher& inner) {
  using namespace match;
  const auto body = expr(ignoringImplicit(ignoringParens(expr(inner))));
  return stmt(eachOf(compoundStmt(forEach(body)), switchCase(has(expr(unless(constantExpr()), body))),
                     ifStmt(eachOf(hasThen(body), hasElse(body))), forStmt(hasBody(body)),
                     cxxForRangeStmt(hasBody(body)), whileStmt(hasBody(body))));
}

/// Returns the paths in the file that CONCLAVE_CHECKED_FILES names. Older files and frozen headers are not among them.
std::set<std::string> read_checked_files() {
  const char* list_path = std::getenv("CONCLAVE_CHECKED_FILES");
  std::ifstream list(list_path != nullptr ? list_path : "");

  std::set<std::string> paths;
  for (std::string path; std::getline(list, path);) paths.insert(path);
  return paths;
}

class PlainStatements final : public clang::tidy::ClangTidyCheck {
 public:
  using ClangTidyCheck::ClangTidyCheck;

  void registerMatchers(match::MatchFinder* finder) override {
    using namespace match;
    const auto written = [&](const auto& matcher) {
      finder->addMatcher(traverse(clang::TK_AsIs, stmt(unless(isInTemplateInstantiation()), matcher)), this);
    };

    // A fold has no comma operator of its own until it is instantiated. The step of a `for` may have one.
    const auto in_for_header = hasAncestor(
        forStmt(hasIncrement(anyOf(equalsBoundNode(kComma), hasDescendant(expr(equalsBoundNode(kComma)))))));
    written(binaryOperator(hasOperatorName(","), expr().bind(kComma), unless(in_for_header)));

    written(contains_statement(conditionalOperator().bind(kConditional)));
    written(conditionalOperator(hasType(voidType())).bind(kConditional));
    written(returnStmt(hasReturnValue(ignoringImplicit(explicitCastExpr(hasType(voidType())).bind(kCast)))));

    // A call whose result is discarded changes its object.
    const auto chosen = ignoringParenImpCasts(conditionalOperator().bind(kConditional));
    const auto target = expr(anyOf(chosen, memberExpr(hasObjectExpression(chosen))));
    written(binaryOperation(isAssignmentOperator(), hasLHS(target)));
    written(unaryOperator(hasAnyOperatorName("++", "--"), hasUnaryOperand(target)));
    written(contains_statement(cxxMemberCallExpr(on(chosen))));
  }

  void check(const match::MatchFinder::MatchResult& result) override {
    report(result, kComma, "a comma joins two statements; write each on its own line");
    report(result, kConditional, "`?:` stands for an `if`; write one, or give the target a name");
    report(result, kCast, "a cast to void joins a statement and `return`; write each on its own line");
  }

 private:
  static constexpr const char* kComma = "comma";
  static constexpr const char* kConditional = "conditional";
  static constexpr const char* kCast = "cast";

  /// Macros such as CONCLAVE_ASSERT may use these operators.
  void report(const match::MatchFinder::MatchResult& result, const char* kind, const char* message) {
    const auto* found = result.Nodes.getNodeAs<clang::Expr>(kind);
    if (found == nullptr || found->getExprLoc().isMacroID()) return;

    const llvm::StringRef file = result.SourceManager->getFilename(found->getExprLoc());
    if (checked_files_.count(file.str()) > 0) diag(found->getExprLoc(), message);
  }

  const std::set<std::string> checked_files_ = read_checked_files();
};

class StatementModule final : public clang::tidy::ClangTidyModule {
  void addCheckFactories(clang::tidy::ClangTidyCheckFactories& factories) override {
    factories.registerCheck<PlainStatements>("conclave-plain-statements");
  }
};

const clang::tidy::ClangTidyModuleRegistry::Add<StatementModule> registered("conclave", "rules of this project");

}  // namespace
